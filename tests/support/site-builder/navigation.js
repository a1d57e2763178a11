// Makes the sidebar from the manual's index: a group for each heading, and an entry for each linked page.
export function sidebarOf(pages) {
    const linksIn = (text) => [...text.matchAll(/(\| )?\[([^\]]+)\]\((\/[^)#]+\.md)\)( \|)?/g)];

    function entryOf([, cellStart, label, link, cellEnd]) {
        // A label that is part of a sentence is unclear without it, so the page's title is used.
        const title = cellStart && cellEnd ? label : (pages.get(link).match(/^# (.+)/m)?.[1] ?? label);
        return { text: title.replaceAll("`", ""), link };
    }

    function withSubpages(entry) {
        if (!entry.link.endsWith("/index.md") || entry.link.startsWith("/repository/")) {
            return entry;
        }

        return { ...entry, collapsed: true, items: linksIn(pages.get(entry.link)).map(entryOf) };
    }

    const [, ...sections] = pages.get("/index.md").split(/^## /m);
    return sections.map((section, position) => {
        const items = linksIn(section).map(entryOf).map(withSubpages);
        const group = items.length === 1 ? items[0] : { items };
        return { ...group, text: section.split("\n")[0], collapsed: position > 0 };
    });
}
