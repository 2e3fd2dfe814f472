# Builds raftsim and runs its checks. `make help` lists the targets; V=1 shows the commands.
# A variant is a folder and flags: make BUILD=build/o0 CFLAGS=-O0 CC=clang
BUILD    ?= build
CFLAGS   ?= -O3 $(if $(filter __clang__,$(compiler)),,-flto=auto -fno-pie -no-pie $(strings) $(inlining))
PREFIX   ?= /usr/local
# zsh and sh leave the ~ of PREFIX=~/.local as it is, and so do the quotes that a blank needs.
installed = $(if $(filter ~ ~/%,$(firstword $(DESTDIR)$(PREFIX))),$$HOME$(subst ^~,,^$(DESTDIR)$(PREFIX)),$(DESTDIR)$(PREFIX))
SCENARIO ?= split-vote.json
SERVERS  ?= build/servers
# Searching the built-in rules would take most of the time of a make that has nothing to do.
.SUFFIXES:

# GCC clears and copies small structs by `rep`, which takes longer to begin than the rest takes.
inline   := vector_loop:512:noalign,libcall:-1:noalign
strings   = $(if $(filter __x86_64__,$(compiler)),-mmemset-strategy=$(inline) -mmemcpy-strategy=$(inline))
# A message passes many small functions. Inlining more of them saves a twentieth of a run's instructions.
inlining := $(addprefix --param=,inline-unit-growth=100 large-function-growth=200 max-inline-insns-auto=70 \
                max-inline-insns-single=400)
# The compiler is asked what it is when it is first used: `make setup` may have to install it.
compiler  = $(eval compiler := $(filter __clang__ __x86_64__,$(shell $(CC) -dM -E -x c /dev/null)))$(compiler)
# Integer constants are written as enums, so clang must let them meet doubles.
warnings  = -Wall -Wextra -Wpedantic -Wconversion -Wshadow -Wvla -Wstrict-prototypes -Wmissing-prototypes \
            -Wwrite-strings -Wcast-qual -Wswitch-enum -Wno-format-truncation $(if $(WERROR),-Werror) \
            $(if $(filter __clang__,$(compiler)),-Wno-unknown-warning-option -Wno-enum-float-conversion)
language := -std=c11 -D_POSIX_C_SOURCE=200809L -D_DARWIN_C_SOURCE -I.
compile   = $(CC) $(language) $(warnings) $(CPPFLAGS) $(CFLAGS) $(PROFILE)
object    = $(compile) -MMD -MP -c -o $@ $<
link      = $(CC) $(CFLAGS) $(PROFILE) $(LDFLAGS) -o $@ $^ $(LDLIBS) $(libs)
libs      = -lcjson -lsqlite3 -lyaml -lz -lm $(if $(io),$(io_libs))
sanitize := -g1 -O1 -fno-omit-frame-pointer -fsanitize=address,undefined -fno-sanitize-recover=all

# Live nodes need Linux, libuv and OpenSSL 3. Where this program does not link, no_io.c stands in.
io_libs  := -luv -lssl -lcrypto
io       := $(shell echo 'int main(void) { return OPENSSL_VERSION_MAJOR; }' | \
                $(CC) $(language) $(CPPFLAGS) $(filter -L%,$(LDFLAGS)) -o /dev/null -x c - $(io_libs) \
                $(addprefix -include ,sys/timerfd.h uv.h openssl/opensslv.h) 2>/dev/null && echo yes)
with_io  := $(wildcard sim/live/member/io/* tests/unit/test_mesh.c tests/unit/test_member.c)
no_io    := sim/live/member/no_io.c tests/unit/no_io.c

objects   = $(patsubst %.c,$(BUILD)/%.o,$(filter-out $(if $(io),$(no_io),$(with_io)),$(wildcard $(1))))
below     = $(call objects,$(sort $(shell find $(1) -name '*.c')))
folders   = $(call below,$(addprefix sim/,$(1)))
# What no run depends on. A variant with REST=FOLDER takes these objects from that build.
rest     := $(call folders,logs live show analysis cli) $(BUILD)/reports/templates.o
product  := $(filter-out $(rest),$(call below,raft sim)) $(rest:$(BUILD)/%=$(or $(REST),$(BUILD))/%)
library  := $(filter-out $(BUILD)/sim/cli/main.o,$(product))
unit     := $(call objects,tests/unit/*.c)
conform  := $(call objects,tests/conformance/*.c)
replay   := $(call objects,tests/transcripts/replay.c)
fuzzers  := $(call objects,tests/fuzz/*.c)
tests    := $(unit) $(conform) $(replay) $(fuzzers)
# Only the simulation gains from -O3 and from optimising across files; the rest builds faster without.
warm     := $(call folders,config logs scenario cluster/actions observe/timeline \
                $(addprefix analysis/,baseline batch compare store sweep))
ifeq ($(origin CFLAGS),file)
$(warm): CFLAGS += -O2 -fno-lto
$(filter-out $(warm),$(rest)): CFLAGS += -O1 -fno-lto
$(tests): CFLAGS += -O0 -fno-lto
else ifeq ($(CFLAGS),$(sanitize))
$(sort $(warm) $(rest) $(tests)): override CFLAGS += -O0
endif
quiet     = $(if $(V),,@echo "  $@";)

# SCENARIO is a file of scenarios/ or any path.
scenario := $(firstword $(wildcard scenarios/$(SCENARIO) scenarios/*/$(SCENARIO)) $(SCENARIO))
# Runs a command whose first line is the path of a page, and names that page last. Other paths are left out.
to_open   = said=$$($(1)); status=$$?; page=$$(printf '%s\n' "$$said" | head -n 1); \
            printf '%s\n' "$$said" | grep -v -e '^reports/out/' -e '^$$'; \
            [ -z "$$page" ] || echo "Open $$page in a browser."; exit $$status
# `make setup sim`: nothing else begins before setup has ended, whatever -j says.
setup    := $(filter setup,$(MAKECMDGOALS))
goals    := $(filter-out setup,$(MAKECMDGOALS))
# These need the compiler, the libraries and gnuplot; all others need what the tests need.
plain    := all sim plot report regress install uninstall profiled deb dist clean help $(BUILD)/raftsim
# The stages: those that only read the sources run beside the builds; of the others the longest start first.
static   := lint tidy
dynamic  := cli mutants docs gate same test golden transcripts conformance
stages   := $(static) $(dynamic)
programs := $(addprefix $(BUILD)/,raftsim unit replay conformance)
variants := build/same/gcc-O0 build/same/clang-O3
# Tests of scripts and the Makefile, where the sanitizers have nothing to see.
scripted := $(patsubst %,tests/cli/%.sh,build install lint make servers tidy)
# Tests of commands that repeat a run over many seeds. They get a program whose `hot` objects are
# not sanitized; units, goldens and all other tests get one that is sanitized throughout.
repeated := $(patsubst %,tests/cli/%.sh,advice baseline compare deployed diagnose examples explain field_reports \
                report sentences shrink suite sweep tables terminal tune)
hot      := $(call below,raft) $(call objects,sim/cluster/*.c) \
            $(call folders,cluster/world cluster/brokers observe/judge observe/invariants)
# A warning stops the checks, but not a user whose compiler is newer than ours.
export WERROR ?= $(if $(filter check ci quick pages asan asan-units asan-cli $(stages),$(goals)),1)
# One goal is built on all processors, unless -j says otherwise; several keep their order.
ifeq ($(MAKELEVEL)$(word 2,$(goals)),0)
MAKEFLAGS += -j$(shell nproc 2>/dev/null || getconf _NPROCESSORS_ONLN 2>/dev/null || echo 1)
endif
targets  := $(shell sed -nE 's/^([a-z-]+):.*/\1/p' Makefile)
.PHONY: $(targets) $(variants) build/asan .syntax .parts FORCE
.SECONDARY:

all: $(BUILD)/raftsim ## build the simulator (the default)
$(filter-out setup,$(targets)) $(variants) build/asan: | $(setup)

setup: ## install what building, running and plotting need (apt-get)
	@scripts/setup $(if $(filter-out $(plain),$(goals)),check)
sim: $(BUILD)/raftsim ## run SCENARIO=split-vote.json [SEED=7]
	@$< run $(scenario) $(SEED:%=--seed %) || \
	    { status=$$?; echo "raftsim: exit status $$status" >&2; exit $$status; }
plot: $(BUILD)/raftsim ## draw the run of SCENARIO=split-vote.json [SEED=7] into reports/out/
	@$(call to_open,$< plot $(scenario) $(SEED:%=--seed %))
report: $(BUILD)/raftsim ## a sweep as a page: SCENARIO=split-vote.json [SEEDS=1..10000]
	@$(call to_open,$< report $(scenario) $(SEEDS:%=--seeds %))
figures: $(BUILD)/raftsim ## how far off are published elections? [ONLY=kafka]
	@scripts/figures $< reports/out/figures $(ONLY)
servers: ## get etcd, Nomad, Vault and Kafka, into build/servers
	@scripts/servers $(SERVERS)
reality: $(BUILD)/raftsim ## real servers against the simulation: [CASES="etcd-3.6-kill"]
	@scripts/reality $< $(SERVERS) $(CASES)
live-shipped: $(BUILD)/raftsim ## run all shipped scenarios on a real etcd: [ETCD=PROGRAM]
	@scripts/live-shipped $< $(or $(ETCD),$(SERVERS)/etcd-3.6/etcd)
situations: $(BUILD)/raftsim ## real servers in 20 drawn situations: [SEED=1]
	@scripts/situations $< $(SERVERS) $(or $(SEED),1)
starts: $(BUILD)/raftsim ## real etcd and Nomad start exactly when raftsim says so
	@scripts/starts $< $(SERVERS)
histories: $(BUILD)/raftsim ## score diagnose on new logs of real clusters: [SEED=1000]
	@rm -rf $(BUILD)/histories
	@scripts/measure-diagnose $< $(SERVERS) $(BUILD)/histories $(or $(SEED),1000)
drills: $(BUILD)/raftsim ## mend real clusters with the advised commands: [ONLY=etcd-3.6]
	@scripts/servers $(SERVERS) etcd-3.4-tools etcd-3.6-tools kafka-3.9-tools kafka-4.3-tools
	@scripts/drill-remedies $< $(SERVERS) $(BUILD)/drills $(ONLY)
images: $(BUILD)/raftsim ## draw the images of the README and docs again; needs Chromium, webp
	@scripts/images $<
libraries: $(BUILD)/raftsim ## the same scenarios over the Raft libraries found here
	@scripts/libraries $<
bench: $(BUILD)/raftsim ## events and failovers a second; instructions; against libraft
	@$< bench
	@scripts/gate $< print
	@scripts/bench-libraft $<

check: ## all stages from tidy to gate, a line each
	@scripts/check $(static) $(programs) $(variants) $(dynamic)
ci: ## check, asan and regress together, a line for each stage
	@scripts/check $(static) $(programs) $(variants) build/asan asan-cli regress asan-units $(dynamic)
quick: $(programs) ## the stages that take seconds: run it after each change
	@scripts/check test tidy golden gate transcripts
tidy: ## layers, include rings, banned words, tables and files
	@scripts/tidy.py
lint: ## clang-tidy, shellcheck and mypy, except on exempt files
	@UNBUILT='$(if $(io),,$(with_io))' scripts/lint $(language) $(CPPFLAGS)
docs: $(BUILD)/raftsim ## the docs show what the program prints, and have no dead link
	@scripts/readme $< compare
test: $(BUILD)/unit ## unit tests
	@CK_DEFAULT_TIMEOUT=60 $<
transcripts: $(BUILD)/replay ## the Raft core alone: commands and exact replies
	@$< tests/transcripts/*.txt
conformance: $(BUILD)/conformance ## replay vectors of etcd/raft's own tests: [VECTORS="DIR ..."]
	@$< $(VECTORS)
golden: $(BUILD)/raftsim ## every scenario gives the run that was accepted
	@scripts/golden $< compare
cli: $(BUILD)/raftsim $(BUILD)/conformance ## tests of the command line: [TESTS="run sweep"]
	@scripts/cli $< $(TESTS:%=tests/cli/%.sh)
asan: asan-units asan-cli ## both of the next two; in CI, not in check
asan-units: build/asan ## units, transcripts and goldens under the sanitizers
	@CK_FORK=no $</unit
	@$</replay tests/transcripts/*.txt
	@scripts/golden $</raftsim compare
asan-cli: build/asan ## the command line under the sanitizers
	@SANITIZED=1 scripts/cli $</raftsim $(filter-out $(scripted) $(repeated),$(wildcard tests/cli/*.sh))
	@SANITIZED=1 scripts/cli $</fast/raftsim $(repeated)
same: $(BUILD)/raftsim $(variants) ## one trace hash from two compilers, -O0 and -O3
	@$(MAKE) --no-print-directory CC=clang CFLAGS= .syntax
	@scripts/same $<
mutants: build/same/clang-O3 ## every planted bug breaks the rule that it names
	@scripts/mutants
gate: $(BUILD)/raftsim ## instructions by callgrind, against tests/gate/accepted.txt
	@scripts/gate $< compare
regress: $(BUILD)/raftsim ## all of scenarios/ with their sweeps, into build/junit.xml
	@$< test scenarios/ --strict --junit build/junit.xml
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
coverage: $(product) ## branches of raft/ that random runs miss: [SCHEDULES=10000]
	@scripts/coverage $(BUILD)/coverage $(or $(SCHEDULES),10000) $(CFLAGS) $(LDFLAGS) \
	    $(filter-out $(BUILD)/raft/%,$^) $(LDLIBS) $(libs)
fuzz: ## fuzz input: [FUZZ_SECONDS=60] [TESTS="frame wal"]; not in check
	@scripts/fuzz $(TESTS)
format: ## put every C file in the one format
	clang-format -i $$(find raft sim tests -name '*.[ch]')
install: $(BUILD)/raftsim ## program, docs, completions and scenarios, under PREFIX=/usr/local
	@scripts/install $< "$(installed)"
uninstall: ## remove what make install put under PREFIX=/usr/local
	@scripts/uninstall "$(installed)"
profiled: ## build/profiled/raftsim, optimised by a profile of its runs
	@MAKE="$(MAKE)" scripts/profiled build/profiled
deb: profiled ## a Debian package of that program, in build/
	@scripts/deb build/profiled/raftsim $(BUILD)
dist: $(BUILD)/raftsim ## the sources of the last commit as an archive, in build/
	@name=raftsim-$$($< --version | cut -d ' ' -f 2) && \
	    git archive --prefix=$$name/ -o $(BUILD)/$$name.tar.gz HEAD && echo $(BUILD)/$$name.tar.gz
clean: ## remove what was built
	rm -rf build reports/out
help: ## this list
	@sed -nE 's/^([a-z-]+):.*## (.*)/\1\t\2/p' Makefile | expand -t 13

build/asan: build/same/clang-O3
	@$(MAKE) --no-print-directory BUILD=$@ CC=gcc CFLAGS="$(sanitize)" CPPFLAGS="$(CPPFLAGS) $(strings)" \
	    LDFLAGS="-static-libasan -static-libubsan" $@/raftsim $@/fast/raftsim $@/unit $@/replay
build/same/gcc-O0: $(rest)
	@$(MAKE) --no-print-directory BUILD=$@ REST=$(BUILD) CC=gcc CFLAGS="-O0 -DRAFTSIM_POSIX" LDFLAGS=-no-pie
build/same/clang-O3: $(rest)
	@$(MAKE) --no-print-directory BUILD=$@ REST=$(BUILD) CC=clang CFLAGS=-O3 LDFLAGS=-no-pie
# The warnings of a compiler about the files that its variant does not build. Files that follow
# -Xclang are read by one process: starting clang takes longer than reading a file.
.syntax: sources = $(wildcard $(rest:$(BUILD)/%.o=%.c))
.syntax:
	@$(compile) -fsyntax-only $(addprefix -Xclang ,$(filter-out $(lastword $(sources)),$(sources))) \
	    $(lastword $(sources))
# For scripts/mutants: how to compile, the objects, the libraries.
.parts:
	@printf '%s\n' '$(compile)' '$(product)' '$(libs)'

$(BUILD)/raftsim: $(product)
	$(if $(V),,@echo "  $@: optimises and links the whole program, some 10 s";)$(link)
# `raftsim new` points editors to this file. A program for another processor cannot write it.
all sim plot report: $(BUILD)/scenario.schema.json
$(BUILD)/scenario.schema.json: $(BUILD)/raftsim
	@$< schema >$@ || rm -f $@
$(BUILD)/fast/raftsim: $(filter-out $(hot),$(product)) $(hot:$(BUILD)/%=build/same/clang-O3/%)
	@mkdir -p $(@D)
	$(quiet)$(link)
$(BUILD)/unit: $(library) $(unit)
	$(quiet)$(link) $(shell pkg-config --libs check)
$(BUILD)/conformance: $(call below,raft) $(conform)
	$(quiet)$(link)
$(BUILD)/replay: $(call below,raft) $(replay)
	$(quiet)$(link)
$(BUILD)/fuzz/%: $(BUILD)/tests/fuzz/%.o $(library)
	@mkdir -p $(@D)
	$(quiet)$(link)
# An object is marked until it has compiled with -Werror, and the checks compile marked objects again.
# A build with the default compiler and flags tries -Werror first, so that the checks can keep its objects.
custom   := $(filter-out file default undefined,$(foreach name,CC CFLAGS CPPFLAGS PROFILE,$(origin $(name))))
lenient   = $(if $(custom),,$(object) -Werror 2>/dev/null && rm $@.unchecked ||) $(object)
$(BUILD)/%.o: %.c | $(setup)
	@mkdir -p $(@D) && : >$@.unchecked
	$(quiet)$(if $(WERROR),$(object) && rm $@.unchecked,$(lenient))
ifneq ($(WERROR),)
$(basename $(wildcard $(addsuffix .unchecked,$(product) $(tests)))): FORCE
endif
# When libuv and OpenSSL come or go, the other files are compiled, so the programs are linked again.
$(call objects,$(filter %.c,$(with_io) $(no_io))): $(BUILD)/io.$(or $(io),no)
$(BUILD)/io.$(or $(io),no): $(if $(wildcard $(BUILD)/io.$(or $(io),no)),,FORCE)
	@mkdir -p $(@D) && rm -f $(@D)/io.* && : >$@
$(BUILD)/reports/templates.o: scripts/embed $(wildcard reports/page.* reports/picture/*) \
    sim/live/servers/kafka_client.java | $(setup)
	@mkdir -p $(@D) && scripts/embed >$(@:.o=.c)
	$(quiet)$(CC) -c -o $@ $(@:.o=.c)

# The static stages must not read these files: the compiler may be writing them.
ifneq ($(filter-out $(static),$(or $(goals),all)),)
-include $(patsubst %.o,%.d,$(product) $(tests))
endif
