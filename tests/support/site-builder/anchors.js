import fs from "node:fs";
import path from "node:path";

// GitHub's rule: lower case, hyphens for blanks, and no punctuation.
export const anchorOf = (heading) => heading.trim().toLowerCase().replaceAll(" ", "-").replace(/[^\p{L}\p{Nd}_-]/gu, "");

// Throws if a built page links to a heading that does not exist. VitePress checks only that the page exists.
export function checkAnchors(folder, base) {
    const files = fs.readdirSync(folder, { recursive: true }).filter((file) => file.endsWith(".html"));
    const pages = new Map(files.map((file) => [base + file, fs.readFileSync(path.join(folder, file), "utf8")]));
    const errors = [];
    for (const [page, html] of pages) {
        for (const [, target, anchor] of html.matchAll(/<a [^>]*?href="([^":#]*)#([^"]+)"/g)) {
            const address = path.resolve(path.dirname(page), target.replace(/\/$/, "/index.html") || page);
            if (address.endsWith(".html") && !pages.get(address)?.includes(` id="${decodeURIComponent(anchor)}"`)) {
                errors.push(`Dead link in ${page}: ${address} has no heading #${anchor}.`);
            }
        }
    }

    if (errors.length > 0) {
        throw new Error(errors.join("\n"));
    }
}
