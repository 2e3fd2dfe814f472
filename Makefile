# Builds raftsim and runs its checks. `make help` lists the targets; V=1 shows the commands.
# A variant is a folder and flags: make BUILD=build/o0 CFLAGS=-O0 CC=clang
BUILD    ?= build
CFLAGS   ?= -O3 $(if $(findstring clang,$(CC)),,-flto=auto -fno-pie -no-pie $(strings))
PREFIX   ?= /usr/local
SCENARIO ?= split-vote.json

# GCC clears and copies small structs by `rep`, which takes longer to begin than the rest takes.
inline   := unrolled_loop:512:noalign,libcall:-1:noalign
# The compiler is asked when it is first used: `make setup` may have to install it.
strings   = $(eval strings := $(if $(findstring x86_64,$(shell $(CC) -dumpmachine)),-mmemset-strategy=$(inline) -mmemcpy-strategy=$(inline)))$(strings)
warnings := -Wall -Wextra -Wpedantic -Werror -Wconversion -Wshadow -Wvla -Wstrict-prototypes \
            -Wmissing-prototypes -Wwrite-strings -Wcast-qual -Wswitch-enum -Wno-unknown-warning-option -Wno-format-truncation
language := -std=c11 -D_POSIX_C_SOURCE=200809L -I.
compile   = $(CC) $(language) $(warnings) $(CPPFLAGS) $(CFLAGS) -MMD -MP
link      = $(CC) $(CFLAGS) $(LDFLAGS) -o $@ $^ $(LDLIBS) -lcjson -lsqlite3 -lz -lm
sanitize := -g1 -O1 -fno-omit-frame-pointer -fsanitize=address,undefined -fno-sanitize-recover=all

objects   = $(patsubst %.c,$(BUILD)/%.o,$(wildcard $(1)))
below     = $(call objects,$(sort $(shell find $(1) -name '*.c')))
product  := $(call below,raft sim) $(BUILD)/reports/templates.o
library  := $(filter-out $(BUILD)/sim/cli/main.o,$(product))
unit     := $(call objects,tests/unit/*.c)
conform  := $(call objects,tests/conformance/*.c)
replay   := $(call objects,tests/transcripts/replay.c)
fuzzers  := $(call objects,tests/fuzz/*.c)
# Only the simulation gains from -O3 and from optimising across files; the rest builds faster without.
folders   = $(call below,$(addprefix sim/,$(1)))
ifeq ($(origin CFLAGS),file)
$(call folders,cli show $(addprefix analysis/,explain report shrink suite tune)): CFLAGS += -O1 -fno-lto
$(call folders,scenario cluster/actions cluster/logs observe/timeline \
    $(addprefix analysis/,baseline batch compare diagnose explore sweep)): CFLAGS += -O2 -fno-lto
$(call objects,tests/*/*.c): CFLAGS += -O1 -fno-lto
endif
quiet     = $(if $(V),,@echo "  $@";)

# SCENARIO is a file of scenarios/ or any path.
scenario := $(firstword $(wildcard scenarios/$(SCENARIO) scenarios/*/$(SCENARIO)) $(SCENARIO))
# `make setup sim`: nothing else begins before setup has ended, whatever -j says.
setup    := $(filter setup,$(MAKECMDGOALS))
goals    := $(filter-out setup,$(MAKECMDGOALS))
# These need the compiler, the libraries and gnuplot; all others need what the tests need.
plain    := all sim plot report regress install deb dist clean help $(BUILD)/raftsim
# One goal is built on all processors, unless -j says otherwise; several keep their order.
ifeq ($(MAKELEVEL)$(word 2,$(goals)),0)
MAKEFLAGS += -j$(shell nproc)
endif
targets  := $(shell sed -nE 's/^([a-z-]+):.*/\1/p' Makefile)
.PHONY: $(targets)
.SECONDARY:

all: $(BUILD)/raftsim ## build the simulator (the default)
$(filter-out setup,$(targets)): | $(setup)

setup: ## install what building, running and plotting need (apt-get)
	@scripts/setup $(if $(filter-out $(plain),$(goals)),check)
sim: $(BUILD)/raftsim ## run SCENARIO=split-vote.json [SEED=7]
	@$< run $(scenario) $(SEED:%=--seed %) || \
	    { status=$$?; echo "raftsim: exit status $$status" >&2; exit $$status; }
plot: $(BUILD)/raftsim ## draw the run of SCENARIO=split-vote.json [SEED=7] into reports/out/
	@$< plot $(scenario) $(SEED:%=--seed %)
report: $(BUILD)/raftsim ## a sweep as a page: SCENARIO=split-vote.json [SEEDS=1..10000]
	@$< report $(scenario) $(SEEDS:%=--seeds %)
figures: $(BUILD)/raftsim ## reproduce published elections, and say how far off they are
	@scripts/figures $<
libraries: $(BUILD)/raftsim ## the same scenarios over the Raft libraries found here
	@scripts/libraries $<
bench: $(BUILD)/raftsim ## events and failovers a second; instructions an event
	@$< bench
	@scripts/gate $< print

check: ## all stages from tidy to gate, a line each
	@scripts/check tidy lint docs test transcripts conformance golden cli asan same mutants gate
tidy: ## layers, include rings, banned words, tables and files
	@scripts/tidy.py
lint: ## clang-tidy, shellcheck and mypy on files new since 266e913
	@scripts/lint $(language) $(CPPFLAGS)
docs: $(BUILD)/raftsim ## the docs show what the program prints
	@scripts/readme $< compare
test: $(BUILD)/unit ## unit tests
	@$<
transcripts: $(BUILD)/replay ## the Raft core alone: commands and exact replies
	@$< tests/transcripts/*.txt
conformance: $(BUILD)/conformance ## replay vectors of etcd/raft's own tests: [VECTORS="DIR ..."]
	@$< $(VECTORS)
golden: $(BUILD)/raftsim ## every scenario gives the run that was accepted
	@scripts/golden $< compare
cli: $(BUILD)/raftsim ## tests of the command line
	@scripts/cli $<
asan: ## units, transcripts, goldens and command line under the sanitizers
	@CK_FORK=no $(MAKE) --no-print-directory BUILD=build/asan CFLAGS="$(sanitize)" \
	    test transcripts golden cli
same: ## one trace hash from two compilers, -O0, -O3 and sanitizers
	@scripts/same "$(sanitize)"
mutants: ## every planted bug breaks the rule that it names
	@scripts/mutants
gate: $(BUILD)/raftsim ## instructions an event, by callgrind, against tests/gate.txt
	@scripts/gate $< compare
regress: $(BUILD)/raftsim ## all of scenarios/ with their sweeps, into build/junit.xml
	@$< test scenarios/ --junit build/junit.xml
bless: $(BUILD)/raftsim ## accept goldens, docs and instruction count as they are now
	@scripts/golden $< accept
	@scripts/readme $< accept
	@scripts/examples $< accept
	@scripts/gate $< accept

pages: $(BUILD)/raftsim ## test the pages in Chromium, where there is one; not in check
	@tests/pages/run $<
launchers: $(BUILD)/raftsim ## try parallel, ssh, MPI and Slurm for real; not in check
	@tests/launchers/run $<
packages: $(BUILD)/raftsim ## install package, archive and clone in a bare Debian; not in check
	@tests/packages/run $< $(ROOT)
same-arch: ## one trace hash on i686, aarch64 and s390x; not in check
	@scripts/same-arch
fuzz: ## fuzz what reads input: [FUZZ_SECONDS=60]; not in check
	@scripts/fuzz
format: ## put every C file in the one format
	clang-format -i $$(find raft sim tests -name '*.[ch]')
install: $(BUILD)/raftsim ## program, manual, completions and scenarios, under PREFIX=/usr/local
	@scripts/install $< $(DESTDIR)$(PREFIX)
deb: $(BUILD)/raftsim ## a Debian package, in build/
	@scripts/deb $< $(BUILD)
dist: $(BUILD)/raftsim ## the sources of the last commit as an archive, in build/
	@name=raftsim-$$($< --version | cut -d ' ' -f 2) && \
	    git archive --prefix=$$name/ -o $(BUILD)/$$name.tar.gz HEAD && echo $(BUILD)/$$name.tar.gz
clean: ## remove what was built
	rm -rf build reports/out
help: ## this list
	@sed -nE 's/^([a-z-]+):.*## (.*)/\1\t\2/p' Makefile | expand -t 13

$(BUILD)/raftsim: $(product)
	$(if $(V),,@echo "  $@: optimises and links the whole program, some 10 s";)$(link)
$(BUILD)/unit: $(library) $(unit)
	$(quiet)$(link) $(shell pkg-config --libs check)
$(BUILD)/conformance: $(library) $(conform)
	$(quiet)$(link)
$(BUILD)/replay: $(library) $(replay)
	$(quiet)$(link)
$(BUILD)/fuzz/%: $(BUILD)/tests/fuzz/%.o $(library)
	@mkdir -p $(@D)
	$(quiet)$(link)
$(BUILD)/%.o: %.c | $(setup)
	@mkdir -p $(@D)
	$(quiet)$(compile) -c -o $@ $<
# What the page of a run may execute and apply is named by its hash.
hashed    = @mkdir -p $(@D); cat $^ | sha256sum | cut -d ' ' -f 1 | tr a-f A-F | basenc -d --base16 | base64 | tr -d '\n' >$@
$(BUILD)/reports/picture.js: $(patsubst %,reports/picture/%.js,data scale words drawing partitions gestures page) | $(setup)
	@mkdir -p $(@D); cat $^ >$@
$(BUILD)/reports/picture-js.sha256: $(BUILD)/reports/picture.js
	$(hashed)
$(BUILD)/reports/picture-css.sha256: reports/picture/page.css | $(setup)
	$(hashed)
$(BUILD)/reports/templates.o: reports/templates.S reports/page.html reports/page.css reports/picture/page.html \
                             reports/picture/page.css $(patsubst %,$(BUILD)/reports/picture%,.js -js.sha256 -css.sha256)
	$(quiet)$(CC) -c -Wa,-I$(BUILD)/reports -o $@ $<

-include $(patsubst %.o,%.d,$(product) $(unit) $(conform) $(replay) $(fuzzers))
