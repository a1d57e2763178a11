<script>
import { useData, withBase } from "vitepress";
import { onMounted, ref, watch } from "vue";

let loading;
let drawings = 0;

// Mermaid is large, so only pages with a diagram load it.
function loadMermaid() {
    loading ??= new Promise((resolve, reject) => {
        const script = document.createElement("script");
        script.src = withBase("/mermaid.min.js");
        script.onload = () => resolve(window.mermaid);
        script.onerror = () => reject(new Error(`Cannot load ${script.src}. Reload the page.`));
        document.head.append(script);
    });
    return loading;
}
</script>

<script setup>
const props = defineProps({ source: String });
const { isDark } = useData();
const svg = ref("");
const failure = ref("");

async function draw() {
    try {
        const mermaid = await loadMermaid();
        mermaid.initialize({ startOnLoad: false, suppressErrorRendering: true, theme: isDark.value ? "dark" : "neutral" });
        svg.value = (await mermaid.render(`diagram-${drawings++}`, decodeURIComponent(props.source))).svg;
    } catch (error) {
        failure.value = error.message;
    }
}

onMounted(() => watch(isDark, draw, { immediate: true }));
</script>

<template>
    <div class="diagram">
        <pre v-if="failure" role="alert">Cannot draw this diagram: {{ failure }}</pre>
        <div v-else-if="svg" v-html="svg" />
        <pre v-else>{{ decodeURIComponent(source) }}</pre>
    </div>
</template>

<style>
.diagram {
    margin: 16px 0;
    overflow-x: auto;
}

/* Mermaid measures labels without the theme's line height, which would cut them off. */
.vp-doc .diagram p {
    line-height: inherit;
}
</style>
