/* Returns `few` in CI, and `all` in `make release-check`, like few_or_all in tests/cli/lib/claims.sh. */
export const fewOrAll = (few, all) => process.env.THOROUGH ? all : few;
