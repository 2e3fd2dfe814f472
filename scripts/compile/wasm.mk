# Compiles the simulator to build/wasm/raftsim.wasm, for the playground. Run it with `make playground`.
out      := build/wasm
commands := run explain plot sweep test
.SUFFIXES:

# sim/wasi/ replaces the files in `replaced`. The playground does not offer the features in `left_out`.
replaced := $(addprefix sim/,base/workers.c base/system.c backends/library.c backends/guard.c show/gnuplot/process.c)
left_out := $(patsubst %,sim/backends/%.c,answer child elector_% host link log program progress stack_traces surroundings) \
            $(patsubst %,sim/%/%,diagnose search/explore study/matrix study/report study/tune) \
            sim/live/% sim/logs/% sim/cli/commands/% sim/cli/catalogue.c sim/cli/compare_%
sources  := $(filter-out $(replaced) $(left_out),$(sort $(shell find raft sim -name '*.c'))) sim/logs/stamp.c \
            $(commands:%=sim/cli/commands/%.c)
borrowed := $(out)/cjson/cJSON.c $(wildcard $(out)/libyaml/src/*.c) \
            $(patsubst %,$(out)/expat/expat/lib/xml%.c,parse role tok) $(out)/templates.c $(out)/no-scenarios.c
objects  := $(patsubst %.c,$(out)/o/%.o,$(sources) $(borrowed))

# Debian 12's clang crashes with -mbulk-memory.
cc       := clang --target=wasm32-wasi -msign-ext -mnontrapping-fptoint
language := -std=c11 -D_POSIX_C_SOURCE=200809L -I$(out)/include -I. -include sim/wasi/posix.h \
            $(patsubst %,-D_WASI_EMULATED_%,SIGNAL GETPID PROCESS_CLOCKS)
options  := -Oz -Werror=implicit-function-declaration
# Code that runs for every event is optimised for speed. All other code is optimised for the size of the page.
per_run  := $(addprefix sim/,cluster/actions/% observe/harms/% observe/pool/% base/json% base/quantity.c base/scan.c base/suggest.c)
hot      := $(filter-out $(per_run),$(filter raft/% sim/cluster/% sim/observe/% sim/base/% sim/record.c,$(sources)))
$(hot:%.c=$(out)/o/%.o): options += -O2
$(out)/o/$(out)/libyaml/%: options += -DYAML_VERSION_STRING='""' $(patsubst %,-DYAML_VERSION_%=0,MAJOR MINOR PATCH)
$(out)/o/$(out)/expat/%: options += -Isim/wasi

# Memory is limited to 1 GiB; a scenario that needs more ends with "out of memory". SQLite's functions and zlib's
# decompression are left undefined, because the playground has no files that need them.
# Without --compress-relocations, every index and address is padded to five bytes.
$(out)/raftsim.wasm: $(objects)
	@echo '  linking $@'
	@$(cc) -s -o $@ $^ $(addprefix -lwasi-emulated-,signal getpid) \
	    -Wl,--import-undefined,--compress-relocations,--stack-first,-z,stack-size=2097152,--max-memory=1073741824

$(out)/o/%.o: %.c scripts/compile/wasm.mk | $(out)/include/sim/cli/commands.def
	@mkdir -p $(@D) && $(cc) $(language) $(options) -MMD -MP -c -o $@ $<

# Fill an include folder with a commands.def that lists only the playground's commands. Also link the headers of
# raftsim's libraries into it, so that no other system header is visible.
$(out)/include/sim/cli/commands.def: sim/cli/commands.def scripts/compile/wasm.mk
	@mkdir -p $(@D)
	@ln -sf $(addprefix /usr/include/,cjson xxhash.h sqlite3.h yaml.h zlib.h zconf.h) \
	    $(addprefix /usr/include/,expat.h expat_external.h) $(out)/include/
	@grep -F $(commands:%=-e 'ROW(%,') $< >$@

$(out)/templates.c: $(wildcard sim/show/pages/report/* sim/show/pages/picture/*)
$(out)/templates.c $(out)/no-scenarios.c: scripts/compile/embed
	@scripts/compile/embed $(basename $(@F)) >$@

# `sample` compiles only the Raft core and the code that depends on the platform.
sample: $(filter $(addprefix $(out)/o/,raft/% sim/base/% sim/wasi/%),$(objects))
# `flags` prints the compiler flags for sim/wasi/, for scripts/checks/lint.
flags: $(out)/include/sim/cli/commands.def
	@echo $(wordlist 2,$(words $(cc)),$(cc)) $(language)
.PHONY: sample flags
.DELETE_ON_ERROR:
-include $(objects:.o=.d)
