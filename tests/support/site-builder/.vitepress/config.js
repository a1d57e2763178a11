// docs/site runs VitePress in a copy of the builder: artifacts/site-builder.
import fs from "node:fs";
import { anchorOf, checkAnchors } from "../anchors.js";
import { sidebarOf } from "../navigation.js";
import { copyPages } from "../pages.js";

const base = process.env.STRONGROOM_SITE_PATH;
const pages = copyPages("../..", "pages");

// Mermaid's own bundle is served with the site, so that diagrams need no other host.
fs.cpSync("node_modules/mermaid/dist/mermaid.min.js", "pages/public/mermaid.min.js");

function drawDiagrams(rules) {
    const fence = rules.fence;
    rules.fence = (tokens, index, ...rest) => {
        const { info, content } = tokens[index];
        return info.trim() === "mermaid" ? `<Diagram source="${encodeURIComponent(content)}" />` : fence(tokens, index, ...rest);
    };
}

// Vue would evaluate text between double braces.
function escapeBraces(rules) {
    for (const name of ["text", "code_inline"]) {
        const render = rules[name];
        rules[name] = (...parameters) => render(...parameters).replaceAll("{{", "&#123;&#123;");
    }
}

export default {
    title: "Strongroom",
    description: "The Strongroom manual",
    base,
    srcDir: "pages",
    metaChunk: true,
    ignoreDeadLinks: "localhostLinks",
    head: [["link", { rel: "icon", href: "data:," }]],
    markdown: {
        html: false,
        attrs: { disable: true },
        anchor: { slugify: anchorOf },
        config(markdown) {
            drawDiagrams(markdown.renderer.rules);
            escapeBraces(markdown.renderer.rules);
        },
    },
    themeConfig: {
        sidebar: sidebarOf(pages),
        outline: [2, 3],
        search: { provider: "local", options: { miniSearch: { searchOptions: { combineWith: "AND" } } } },
    },
    // The search index is one large chunk, which is loaded only for a search.
    vite: { build: { chunkSizeWarningLimit: 4000 } },
    buildEnd: ({ outDir }) => checkAnchors(outDir, base),
};
