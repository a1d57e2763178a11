// Copies the manual's index, and every file that its links lead to, into the folder that VitePress builds.
import fs from "node:fs";
import path from "node:path";

// Code is matched too, so that its contents are not taken for a comment or a link.
const syntax = /(?<ticks>`+)[^]*?\k<ticks>|(?<comment><!--[^]*?-->)|\[(?<label>(?:`[^`\n]*`|[^[\]`])*)\]\((?<link>[^)\s]+)\)/g;

function addressOf(file) {
    // Many web servers hide names that begin with a dot.
    const address = `/repository/${file}`.replace(/^\/repository\/docs\//, "/").replaceAll("/.", "/_");
    // Browsers show a source file only if it is served as text.
    return /\.(md|png|svg|json|txt)$/.test(file) ? address.replace(/\/README\.md$/, "/index.md") : `${address}.txt`;
}

// Returns the text of each page by its address. Throws if the target of a link does not exist.
export function copyPages(repository, folder) {
    const files = new Set(["docs/README.md"]);
    const pages = new Map();

    function rewriteLink(page, label, link) {
        const [target, anchor] = link.split("#");
        let file = path.join(path.dirname(page), decodeURIComponent(target));
        if (file.startsWith("..") || !fs.existsSync(path.join(repository, file))) {
            throw new Error(`Dead link in ${page}: ${link} is not in the repository.`);
        }

        if (fs.statSync(path.join(repository, file)).isDirectory()) {
            if (!fs.existsSync(path.join(repository, file, "README.md"))) {
                return label.includes(file) ? label : `${label} (\`${file}\`)`;
            }

            file = path.join(file, "README.md");
        }

        files.add(file);
        return `[${label}](${encodeURI(addressOf(file))}${anchor ? `#${anchor}` : ""})`;
    }

    // The loop also visits the files that rewriteLink adds.
    for (const file of files) {
        const isPage = file.endsWith(".md");
        let content = fs.readFileSync(path.join(repository, file));
        if (isPage) {
            content = content.toString().replace(syntax, (text, ...rest) => {
                const { comment, label, link } = rest.at(-1);
                if (comment) {
                    return "";
                }

                return link && !/^(#|\w+:)/.test(link) ? rewriteLink(file, label, link) : text;
            });
            pages.set(addressOf(file), content);
        }

        const copy = path.join(folder, isPage ? "" : "public", addressOf(file));
        fs.mkdirSync(path.dirname(copy), { recursive: true });
        fs.writeFileSync(copy, content);
    }

    return pages;
}
