#include "sim/stored/results/parts.h"

static const char head[] =
    "-- One row: what was asked, and of which scenario.\n"
    "CREATE TABLE sweep (\n"
    "  scenario TEXT, -- its name\n"
    "  file TEXT, -- as it was given\n"
    "  plan TEXT, -- the scenario's text, with all --set made\n"
    "  settings TEXT, -- those --set, a JSON list\n"
    "  digest TEXT, -- of that text: another scenario has another store\n"
    "  raftsim TEXT, -- the program's version\n"
    "  tables TEXT, -- digest of these definitions\n"
    "  trace_version INTEGER, -- of the trace hash\n"
    "  first_seed INTEGER, last_seed INTEGER, -- that were asked for\n"
    "  defaults TEXT -- the values of the keys that the plan leaves out, a JSON object\n"
    ");\n"
    "-- What cannot be told of the runs, if they were merged from files of an earlier format.\n"
    "CREATE TABLE unknown (name TEXT PRIMARY KEY) WITHOUT ROWID;\n"
    "-- One row a run.\n"
    "CREATE TABLE run (\n"
    "  seed INTEGER,\n"
    "  verdict TEXT, -- pass, expectation, safety, liveness, undecided; died: raftsim itself did\n"
    "  rule TEXT, -- that was broken\n"
    "  detail TEXT, -- why it did not pass\n"
    "  safe INTEGER, live INTEGER, -- 1 or 0, whatever was expected\n"
    "  hash TEXT, -- of its trace\n"
    "  simulated_ms REAL,\n"
    "  later_rules TEXT, -- that broke after the first (continue_after), with blanks between\n"
    "  harms TEXT, -- as `raftsim list harms` names them, the most serious first; empty: none\n"
    "  expected_harms TEXT, -- those of them that the scenario expects\n"
    "  unjudged INTEGER, -- 1: it passed, but a fault never fired or the model is wrong\n"
    "  judged INTEGER, -- 1: its liveness held or was absent; 0: no leader was required\n"
    "  latency_p50_ms REAL, latency_p99_ms REAL, -- of request.latency_ms; Inf: a failed request\n"
    "  open_states TEXT, -- named as harms: what had not ended when its metrics were taken\n";

static const char episode[] =
    "  PRIMARY KEY (seed));\n"
    "-- One row for each time without a working leader; number 0 is the start.\n"
    "CREATE TABLE episode (\n"
    "  seed INTEGER, number INTEGER,\n"
    "  cause TEXT, outcome TEXT, -- elected, resumed, open: it had not ended\n"
    "  at_ms REAL,\n"
    "  lost INTEGER, leader INTEGER, -- nodes; 0: none\n"
    "  term INTEGER,\n";

static const char tail[] =
    "  PRIMARY KEY (seed, number)) WITHOUT ROWID;\n"
    "-- Samples for sweep.expect that no column has: of windows, and of runs that were cut short.\n"
    "CREATE TABLE asked (\n"
    "  seed INTEGER,\n"
    "  expectation INTEGER, -- its position in sweep.expect; the objectives follow, with all "
    "samples\n"
    "  value REAL, -- null: an episode that had not ended\n"
    "  kind TEXT, -- sample; at least: it had not ended; replaced: a column's, which does not "
    "count\n"
    "  requests INTEGER -- for request.latency_ms, how many have this value (null value: failed)\n"
    ");\n";

static void add_columns(struct text *sql, const struct column *columns, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++)
        text_add(sql, "  \"%s\" REAL, -- %s\n", columns[i].name, columns[i].ref.metric->help);
}

void store_schema(struct text *sql, const struct columns *columns)
{
    text_add(sql, "%s", head);
    add_columns(sql, columns->run, columns->run_count);
    text_add(sql, "%s", episode);
    add_columns(sql, columns->episode, columns->episode_count);
    text_add(sql, "%s", tail);
    block_schema(sql, columns);
}
