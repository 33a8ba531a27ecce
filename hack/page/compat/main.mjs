// Prints the features of the npm package of a source tree as JSON, for hack/compat: main.mjs ROOT
import path from "node:path";
import { describePackage } from "./package.mjs";

console.log(JSON.stringify(describePackage(path.resolve(process.argv[2]))));
