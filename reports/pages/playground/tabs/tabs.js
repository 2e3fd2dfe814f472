export const TABS = {};
