<script setup>
import { useData, withBase } from 'vitepress';
import defaultTheme, { VPButton } from 'vitepress/theme-without-fonts';
import './site.css';

const { Layout } = defaultTheme;
const { frontmatter, lang } = useData();
/** The home layout has no `main` element for screen readers. */
const markMain = (child) => child?.parentElement?.setAttribute('role', 'main');
</script>

<template>
  <Layout>
    <template #home-hero-before><span :ref="markMain" hidden /></template>
    <template #home-hero-image>
      <iframe
        :key="lang"
        :src="withBase(`/docs/playground/demo.html#${lang}`)"
        :title="frontmatter.cluster"
      />
    </template>
    <template #doc-before>
      <VPButton v-if="frontmatter.opens" class="opens" v-bind="frontmatter.opens" target="_self" />
    </template>
  </Layout>
</template>
