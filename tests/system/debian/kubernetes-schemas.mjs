// kubernetes-schemas.mjs FILE…: checks each document of the YAML files against its schema, and prints `N passed, N failed`.
import { readFileSync } from "node:fs";
import { parseAllDocuments } from "yaml";

// The schemas allow unknown fields, which kubectl refuses. A field is unknown if the validator never reads it.
function watch(value, path, unread) {
  if (value === null || typeof value !== "object") return value;
  const copy = Array.isArray(value) ? [] : {};
  for (const [name, inner] of Object.entries(value)) {
    unread.add(`${path}/${name}`);
    copy[name] = watch(inner, `${path}/${name}`, unread);
  }
  return new Proxy(copy, { get: (target, name) => (unread.delete(`${path}/${String(name)}`), target[name]) });
}

async function faults(resource) {
  const [version, group = "core"] = resource.apiVersion.split("/").reverse();
  const capital = (word) => word[0].toUpperCase() + word.slice(1);
  const { validate } = await import(`kubernetes-models/_schemas/IoK8sApi${capital(group.split(".")[0])}${capital(version)}${resource.kind}`);
  const unread = new Set();
  return validate(watch(resource, "", unread))
    ? [...unread].map((path) => `${path} is unknown`)
    : validate.errors.map((error) => `${error.instancePath} breaks the rule "${error.keyword}"`);
}

let passed = 0;
let failed = 0;
function report(name, found) {
  console.log(found.length === 0 ? `== ${name}` : `FAIL ${name}: ${found.join(", ")}`);
  found.length === 0 ? passed++ : failed++;
}

for (const file of process.argv.slice(2)) {
  for (const document of parseAllDocuments(readFileSync(file, "utf8"))) {
    const resource = document.toJS();
    report(`${resource.kind} ${resource.metadata.name}`, [...document.errors, ...(await faults(resource))]);
  }
}
for (const spec of [{ port: 1 }, { ports: [{ port: "one" }] }]) {
  const found = await faults({ apiVersion: "v1", kind: "Service", spec });
  report(`the check refuses ${JSON.stringify(spec)}`, found.length > 0 ? [] : ["it was accepted"]);
}
console.log(`${passed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
