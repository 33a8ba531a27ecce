// Reports the tests of node:test in the JSON format of Jest and Vitest.
export default async function* report(events) {
  const assertionResults = [];

  for await (const { type, data } of events) {
    const status = { "test:pass": "passed", "test:fail": "failed" }[type];
    if (status && data.details.type !== "suite" && !data.skip) assertionResults.push({ title: data.name, status });
  }
  yield JSON.stringify({ testResults: [{ assertionResults }] });
}
