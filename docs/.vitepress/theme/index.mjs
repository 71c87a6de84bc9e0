// SPDX-License-Identifier: Apache-2.0
// The default theme, with diagrams.
import { useData } from 'vitepress';
import DefaultTheme from 'vitepress/theme';
import { h, onMounted, ref, watch } from 'vue';
import './site.css';

let diagramCount = 0;

const MermaidDiagram = {
  props: ['source'],
  setup(props) {
    const { isDark } = useData();
    const picture = ref('');
    async function draw() {
      const { default: mermaid } = await import('mermaid');
      mermaid.initialize({
        startOnLoad: false,
        theme: isDark.value ? 'dark' : 'neutral',
        sequence: { mirrorActors: false },
      });
      picture.value = (await mermaid.render(`diagram-${diagramCount++}`, decodeURIComponent(props.source))).svg;
    }
    // Mermaid measures text, so it needs a browser.
    onMounted(() => watch(isDark, draw, { immediate: true }));
    return () => h('div', { class: 'diagram', innerHTML: picture.value });
  },
};

export default {
  extends: DefaultTheme,
  enhanceApp: ({ app }) => {
    app.component('MermaidDiagram', MermaidDiagram);
  },
};
