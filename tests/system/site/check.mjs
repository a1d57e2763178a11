// Reads the site that docs/site has built in Chromium, and gives the builder some dead links.
import assert from "node:assert/strict";
import { once } from "node:events";
import fs from "node:fs";
import http from "node:http";
import os from "node:os";
import path from "node:path";
import { chromium } from "../../../artifacts/site-builder/node_modules/playwright-core/index.mjs";
import { checkAnchors } from "../../support/site-builder/anchors.js";
import { copyPages } from "../../support/site-builder/pages.js";

const types = { ".html": "text/html", ".js": "text/javascript", ".css": "text/css", ".png": "image/png" };
const server = http.createServer((request, response) => {
    const file = path.join("artifacts/site", new URL(request.url, site).pathname.replace(/\/$/, "/index.html"));
    fs.readFile(file, (error, content) => response.writeHead(error ? 404 : 200, { "Content-Type": types[path.extname(file)] ?? "text/plain" }).end(content));
});
await once(server.listen(0, "127.0.0.1"), "listening");
const site = `http://127.0.0.1:${server.address().port}/`;

const browser = await chromium.launch({ executablePath: "/usr/bin/chromium-headless-shell" });
const tab = await browser.newPage({ baseURL: site, viewport: { width: 1440, height: 1000 } });
const errors = [];
tab.setDefaultTimeout(120_000);
tab.on("pageerror", (error) => errors.push(error.message));
tab.on("console", (message) => message.type() === "error" && errors.push(message.text()));
tab.on("request", (request) => request.url().startsWith(site) || errors.push(`Request to another host: ${request.url()}`));

const read = (file) => fs.readFileSync(file, "utf8");
const manual = fs.readdirSync("docs", { recursive: true }).filter((file) => file.endsWith(".md"));
const addressOf = (page) => `/${page}`.replace(/README\.md$/, "index.md").replace(/\.md$/, ".html");
const scratch = fs.mkdtempSync(path.join(os.tmpdir(), "site-"));

// Buttons do nothing until Vue has taken over the page.
async function open(address) {
    await tab.goto(address);
    await tab.waitForFunction(() => Boolean(document.querySelector("#app").__vue_app__));
}

async function photograph(name) {
    await tab.screenshot({ path: `artifacts/test/site-${name}.png` });
}

const tests = {
    async "The sidebar has the index's sections and every page"() {
        await open("/");
        assert.deepEqual(await tab.locator(".VPSidebar h2").allTextContents(), read("docs/README.md").match(/(?<=^## ).+/gm));
        const listed = await tab.locator(".VPSidebar a").evaluateAll((links) => links.map((link) => link.pathname));
        assert.deepEqual(manual.map(addressOf).filter((address) => !listed.includes(address)), ["/index.html"]);
        await tab.locator(".VPSidebar").getByRole("link", { name: "Tutorial", exact: true }).click();
        await tab.locator(".vp-doc._start_tutorial h1").waitFor();
    },

    async "Search finds a page and opens it"() {
        await open("/");
        await tab.getByRole("button", { name: "Search" }).click();
        await tab.locator("#localsearch-input").fill("zeroize");
        const result = tab.locator('a.result[href^="/operate/roots-of-trust.html#"]').first();
        await result.waitFor();
        await photograph("search");
        await result.click();
        await tab.locator(".vp-doc._operate_roots-of-trust h1").waitFor();
    },

    async "Links to pages and sources outside docs stay in the site"() {
        await open("/");
        await tab.locator("main").getByRole("link", { name: "ARCHITECTURE.md" }).click();
        const source = await tab.getByRole("link", { name: "Supervisor.cs", exact: true }).first().getAttribute("href");
        assert.equal(await (await tab.goto(source)).text(), read("src/manage/Strongroom.Deployment/Processes/Supervision/Supervisor.cs"));
    },

    async "Every diagram is drawn"() {
        const diagramsIn = (page) => read(`docs/${page}`).split("```mermaid").length - 1;
        const pages = manual.filter(diagramsIn);
        assert.ok(pages.length > 0, "The manual has no diagram.");
        for (const page of pages) {
            await open(addressOf(page));
            for (let index = 0; index < diagramsIn(page); index++) {
                await tab.locator(".diagram").nth(index).locator("svg, [role=alert]").first().waitFor();
            }

            assert.deepEqual(await tab.locator(".diagram [role=alert]").allTextContents(), [], page);
        }

        await tab.locator(".diagram").first().scrollIntoViewIfNeeded();
        await photograph("diagram");
    },

    "The visited pages have no errors and need no other host"() {
        assert.deepEqual(errors, []);
    },

    "The builder refuses a link to a missing file"() {
        fs.mkdirSync(`${scratch}/docs`);
        for (const link of ["missing.md", "../missing.cs", "images/missing.png"]) {
            fs.writeFileSync(`${scratch}/docs/README.md`, `[a link](${link})`);
            assert.throws(() => copyPages(scratch, `${scratch}/pages`), /Dead link in docs\/README.md/);
        }
    },

    "The builder refuses a link to a missing heading"() {
        for (const link of ["#missing", "/#missing", "/index.html#missing"]) {
            fs.writeFileSync(`${scratch}/index.html`, `<h1 id="title"><a href="${link}">`);
            assert.throws(() => checkAnchors(scratch, "/"), /has no heading #missing/);
        }
    },

    "The lock file names no registry"() {
        assert.ok(!read("tests/support/site-builder/package-lock.json").includes('"resolved"'));
    },
};

let failed = 0;
for (const [name, test] of Object.entries(tests)) {
    try {
        await test();
        console.log(`ok   ${name}`);
    } catch (error) {
        failed++;
        console.log(`FAIL ${name}\n${error.stack}`);
    }
}

await browser.close();
server.close();
fs.rmSync(scratch, { recursive: true });
console.log(`${Object.keys(tests).length - failed} passed, ${failed} failed`);
process.exitCode = failed > 0 ? 1 : 0;
