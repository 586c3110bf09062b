export * from '../rules/rules.ts';
