export { searchInVirtualTime as simulationStage } from './search/virtual-search.ts';
