// The oldest browsers of .browserslistrc, in the forms that the tools take.
import browserslist from "browserslist";

process.env.BROWSERSLIST_IGNORE_OLD_DATA = "true"; // the facts about old browsers do not change

const oldest = browserslist(undefined, { path: import.meta.dirname }).map((browser) => browser.split(" "));

/** The target of esbuild, such as "safari15.4". */
export const target = oldest.map(([name, version]) => name.replace("ios_saf", "ios") + version);

const releases = oldest.map(([name, version]) => 1000 * Number(browserslist.data[name]?.releaseDate[version]));

/**
 * The year before the first of their releases. All of them have each feature that all major browsers had by the end
 * of this year, which is called its Baseline.
 */
export const baselineYear = new Date(Math.min(...releases)).getUTCFullYear() - 1;
