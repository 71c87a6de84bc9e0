// SPDX-License-Identifier: Apache-2.0
// The default theme, with diagrams.
import { useData } from 'vitepress';
import DefaultTheme from 'vitepress/theme';
import { h, onMounted, ref, watch } from 'vue';
import './site.css';

const MIN_SCALE = 0.65;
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
      const { svg } = await mermaid.render(`diagram-${diagramCount++}`, decodeURIComponent(props.source));
      // On a phone, a wide diagram scrolls instead of shrinking until its labels are unreadable.
      picture.value = svg.replace(
        /max-width: ([\d.]+)px;/,
        (style, width) => `${style} min-width: ${width * MIN_SCALE}px;`,
      );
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
