# Defines how objects and programs are compiled and linked. The Makefile includes this file.
# To build a variant, give a folder and flags: make BUILD=build/o0 CFLAGS=-O0 CC=clang
BUILD    ?= build
OPTIMIZE := default
compiler := $(filter __clang__ __x86_64__ __APPLE__,$(shell $(CC) -dM -E -x c /dev/null 2>/dev/null))
clang    := $(filter __clang__,$(compiler))

# ---- libraries ----

language := -std=c11 -D_POSIX_C_SOURCE=200809L -D_DARWIN_C_SOURCE -I.
found    := $(shell scripts/compile/find-libraries $(CC) $(CPPFLAGS) $(filter -I%,$(CFLAGS)))
includes := $(filter -isystem%,$(found))
searched := $(foreach flag,$(filter -L%,$(found)),$(flag) -Wl,-rpath,$(flag:-L%=%))
# Live nodes need Linux, libuv and OpenSSL 3. If this probe program does not link, no_io.c replaces their code.
io_libs  := -luv -lssl -lcrypto
io       := $(shell echo 'int main(void) { return OPENSSL_VERSION_MAJOR; }' | \
                $(CC) $(language) $(includes) $(CPPFLAGS) $(searched) $(filter -L%,$(LDFLAGS)) -o /dev/null -x c - \
                $(io_libs) $(addprefix -include ,sys/timerfd.h uv.h openssl/opensslv.h) 2>/dev/null && echo yes)
with_io  := $(wildcard sim/live/member/io/* tests/unit/test_mesh.c tests/unit/test_member.c)
no_io    := sim/live/member/no_io.c tests/unit/no_io.c
# Without libarchive, as for musl, no_archive.c replaces archive.c.
archive  := $(filter archive.h,$(found))
left_out := $(if $(io),$(no_io),$(with_io)) sim/logs/$(if $(archive),no_archive,archive).c
libs     := $(searched) $(or $(STATIC_LIBS),-lcjson -lsqlite3 -lyaml -lexpat -lz $(if $(io),$(io_libs)) \
                $(if $(archive),-larchive) $(if $(filter __APPLE__,$(compiler)),-liconv)) -lm
# Loading SQLite, OpenSSL, and libarchive with its libxml2, ICU and libstdc++, takes longer than most runs. So raftsim
# links them statically, unless SHARED=1 is given or the user supplies libraries.
archives := $(if $(SHARED)$(STATIC_LIBS)$(searched)$(filter -L%,$(LDFLAGS)),,$(notdir $(wildcard $(shell \
                for name in sqlite3 ssl archive nettle lzma bz2; do $(CC) -print-file-name=lib$$name.a; done 2>/dev/null))))
if_all    = $(if $(filter-out $(archives),$(1:%=lib%.a)),,$(1) $(2))
embedded := $(strip $(call if_all,sqlite3) $(if $(io),$(call if_all,ssl,crypto)) \
                $(if $(archive),$(call if_all,archive nettle lzma bz2)))
# libarchive needs zstd, and so does Debian 13's OpenSSL.
zstd     := -Wl,--as-needed -l:libzstd.so.1
static_libs := $(if $(embedded),$(embedded:%=-l:lib%.a) $(filter-out $(embedded:%=-l%),$(libs)) $(zstd))

# ---- objects ----

objects   = $(patsubst %.c,$(BUILD)/%.o,$(filter-out $(left_out),$(wildcard $(1))))
sources  := $(filter-out sim/wasi/%,$(sort $(shell find raft sim -name '*.c')))
below     = $(call objects,$(filter $(addsuffix /%,$(1)),$(sources)))
folders   = $(call below,$(addprefix sim/,$(1)))
# `rest` lists the objects that cannot affect a simulation's result. With REST=FOLDER, these objects and the tests'
# objects are reused from the build in FOLDER.
borrowed  = $(1:$(BUILD)/%=$(or $(REST),$(BUILD))/%)
rest     := $(call folders,logs live show search stored study explain diagnose cli) $(BUILD)/reports/templates.o
product  := $(filter-out $(rest),$(call below,raft sim)) $(call borrowed,$(rest)) \
            $(BUILD)/reports/$(if $(EMBED_SCENARIOS),scenarios,no-scenarios).o
library  := $(filter-out %/sim/cli/main.o,$(product))
unit     := $(call objects,tests/unit/*.c)
conform  := $(call objects,tests/conformance/*.c)
replay   := $(call objects,tests/transcripts/replay.c)
tests    := $(unit) $(conform) $(replay) $(call objects,tests/fuzz/*.c)
# Objects are grouped by how often their code runs, so that each group gets its own optimisation flags. `hot` code runs
# for every event, `warm` code for every run or log line, and `cold` code once per command. `setup` code starts and ends
# a run, or calls a user's library.
warm     := $(call folders,logs observe/timeline stored $(addprefix study/,batch change compare needless sides sweep))
setup    := $(call folders,backends config ownership scenario cluster/actions observe/harms study/baseline) \
            $(call objects,$(patsubst %,sim/base/%.c,json* scan quantity workers))
cold     := $(filter-out $(warm) $(setup),$(rest))
hot      := $(filter-out $(warm) $(setup) $(cold),$(call below,raft sim))
groups   := hot warm setup cold tests

# ---- flags ----

# GCC clears and copies small structs with `rep` instructions, whose startup costs more than the copy. Avoid them.
inline   := vector_loop:512:noalign,libcall:-1:noalign
strings  := $(if $(filter __x86_64__,$(compiler)),-mmemset-strategy=$(inline) -mmemcpy-strategy=$(inline))
lto      := $(if $(clang),,-flto=auto $(strings))
fixed    := $(if $(clang),,-fno-pie -no-pie)
# Inlining is the most useful optimisation, because each message passes through many small functions. The flag set
# `inlined` is -O1 plus the cheap passes of -O2. Its program executes 10 % more instructions than with the flag set
# `utmost`, but links in a third of the time.
inlined  := $(if $(clang),-O2,-O1 -finline-functions -finline-small-functions -fpartial-inlining \
                -fstrict-aliasing -fipa-sra -fipa-ra -foptimize-sibling-calls -fstore-merging \
                $(addprefix --param=,max-inline-insns-auto=40 max-inline-insns-single=200))
utmost   := -O3 $(if $(clang),,$(addprefix --param=,inline-unit-growth=100 large-function-growth=200 \
                max-inline-insns-auto=70 max-inline-insns-single=400))
# Turn off xxhash.h's forced inlining, which does not compile with -Og.
cheap    := -Og -DXXH_NO_INLINE_HINTS=1
sanitize := -g1 -O1 -fno-omit-frame-pointer -fsanitize=address,undefined -fno-sanitize-recover=all

# OPTIMIZE selects the flags of each group of objects, unless CFLAGS is given. A group not listed here gets -O0.
quick_hot     := -O1
default_hot   := $(inlined) $(lto)
default_warm  := -O1
default_setup := $(cheap)
default_cold  := -O0
full_hot      := $(utmost) $(lto)
full_warm     := -O2
full_setup    := $(full_hot)
full_cold     := -O1
ifeq ($($(OPTIMIZE)_hot),)
$(error OPTIMIZE: expected quick, default or full, got '$(OPTIMIZE)')
endif
ifeq ($(origin CFLAGS),undefined)
CFLAGS   := $(fixed)
$(foreach group,$(groups),$(eval $(group)_flags := $($(OPTIMIZE)_$(group))))
else ifeq ($(CFLAGS),$(sanitize))
$(foreach group,$(filter-out hot,$(groups)),$(eval $(group)_flags := -O0))
endif
$(foreach group,$(groups),$(eval $($(group)): group_flags := $($(group)_flags)))
$(call objects,sim/study/change/bootstrap.c): group_flags += -ftree-vectorize

# Turn off clang's warning about mixing enums and doubles, because integer constants are written as enums here.
warnings := -Wall -Wextra -Wpedantic -Wconversion -Wshadow -Wvla -Wstrict-prototypes -Wmissing-prototypes \
            -Wwrite-strings -Wcast-qual -Wswitch-enum -Wno-format-truncation \
            $(if $(clang),-Wno-unknown-warning-option -Wno-enum-float-conversion)
common   := $(CC) $(language) $(includes) $(warnings) $(CPPFLAGS) $(CFLAGS) $(PROFILE)
compile   = $(common) $(group_flags) $(if $(WERROR),-Werror)
object    = $(compile) -pipe -MMD -MP -c -o $@ $<
linker   := $(CC) $(CFLAGS) $(hot_flags) $(PROFILE) $(LDFLAGS)
link      = $(linker) -o $@ $(filter %.o,$^) $(LDLIBS) $(libs)
# Only a link shows whether the static libraries need others. If it fails, the shared ones are used.
link_static = if $(linker) -o $@ $(filter %.o,$^) $(LDLIBS) $(static_libs) 2>$@.log; then cat $@.log >&2; \
                else $(link) && echo '  using shared libraries, which start more slowly: see $@.log'; fi
link_raftsim = $(if $(static_libs),$(link_static),$(link))

# $(BUILD)/flags/NAME stores the value of NAME_command and is rewritten when that value changes, so that everything that
# depends on the file is rebuilt.
compile_command := $(common) $(foreach group,$(groups),$(group): $($(group)_flags))
link_command    := $(linker) $(LDLIBS) $(libs) $(static_libs) $(product)
define remember
ifneq ($$(strip $$($(1)_command)),$$(shell cat $(BUILD)/flags/$(1) 2>/dev/null))
$(BUILD)/flags/$(1): FORCE
endif
endef
# Do not rebuild for changed flags in a plain `make install`: sudo and packagers do not repeat the build's flags.
given    := $(filter command,$(foreach name,CC CFLAGS CPPFLAGS LDFLAGS OPTIMIZE SHARED,$(origin $(name))))
ifneq ($(goals)$(given),install)
$(foreach name,compile link,$(eval $(call remember,$(name))))
endif
$(addprefix $(BUILD)/flags/,compile link):
	@mkdir -p $(@D) && printf '%s\n' $(call quoted,$(strip $($(@F)_command))) >$@

# ---- progress ----

# On a terminal, progress is one line that is rewritten. Otherwise a line is printed for every hundredth file.
terminal := [ -t 1 ] && [ "$${TERM:-dumb}" != dumb ]
missing  := $(filter-out $(wildcard $(product)),$(product))
counted   = $(words $(compiled))$(if $(word $(words $(compiled)),$(missing)), of $(words $(missing)))
progress  = $(eval compiled += x)@if $(terminal); then printf '\033[K  compiling file $(counted)\r'; \
                $(if $(filter 1 %00,$(words $(compiled))),else echo '  compiling file $(counted)';) fi;
announce  = @if $(terminal); then printf '\033[K'; fi; echo '  linking $@';
compiling = $(if $(V),,$(progress))
linking   = $(if $(V),,$(announce))

# ---- rules ----

$(addprefix $(BUILD)/,raftsim fast/raftsim unit conformance replay): $(BUILD)/flags/link
$(BUILD)/raftsim: $(product)
	$(linking)$(link_raftsim)
# fast/raftsim is for tests that repeat many runs. It uses sanitizers, except in the objects that take the most CPU
# time.
busiest  := $(call below,raft) $(call objects,sim/cluster/*.c) \
            $(call folders,cluster/world cluster/brokers observe/judge observe/invariants)
$(BUILD)/fast/raftsim: $(filter-out $(busiest),$(product)) $(busiest:$(BUILD)/%=build/same/clang-O3/%)
	@mkdir -p $(@D)
	$(linking)$(link_raftsim)
$(BUILD)/unit: $(library) $(call borrowed,$(unit))
	$(linking)$(link) $(shell pkg-config --libs check)
$(BUILD)/conformance: $(call below,raft) $(conform)
	$(linking)$(link)
$(BUILD)/replay: $(call below,raft) $(call borrowed,$(replay))
	$(linking)$(link)
$(BUILD)/fuzz/%: $(BUILD)/tests/fuzz/%.o $(library) $(BUILD)/flags/link
	@mkdir -p $(@D)
	$(linking)$(link)

# An object that was compiled without -Werror is added to `unchecked`, so that a WERROR=1 build compiles it again. A
# build with the default compiler and flags tries -Werror first, so that a WERROR=1 build can reuse its objects.
custom   := $(filter-out file default undefined,$(foreach name,CC CFLAGS CPPFLAGS PROFILE,$(origin $(name))))
lenient   = $(if $(custom),,$(object) $(precompiled) -Werror 2>/dev/null ||) { $(object) && echo 'unchecked += $@' >>$(@:.o=.d); }
$(BUILD)/%.o: %.c $(BUILD)/flags/compile
	$(compiling)[ -d $(@D) ] || mkdir -p $(@D); $(if $(WERROR),$(object),$(lenient))

# In a user's first build, GCC parses the common headers once for each group. A file whose names clash with them is
# compiled without them by the second attempt. A WERROR=1 build must notice a missing #include, and ccache does not
# store such objects, so neither uses them.
first_build := $(if $(WERROR)$(clang)$(custom),,$(word 500,$(missing)))
ifneq ($(if $(first_build),$(if $(findstring ccache,$(realpath $(shell command -v $(CC)))),,yes)),)
hot_headers   := inttypes.h math.h stdio.h stdlib.h string.h sim/cluster/stream.h
setup_headers := $(hot_headers)
warm_headers  := $(hot_headers) sim/observe/run/run.h
cold_headers  := $(warm_headers) sim/show/document.h
# The lowest layers need few of these headers. A file that asks for more than POSIX must do so before any header.
apart         := $(call below,raft sim/base) $(BUILD)/reports/% \
                 $(call objects,$(shell grep -lE '^.define _|lab/linux.h' $(sources)))
define precompile
$(filter-out $(apart),$($(1))): precompiled := -fpch-deps -include $(BUILD)/headers/$(1).h
$(filter-out $(apart),$($(1))): | $(BUILD)/headers/$(1).h.gch
endef
$(foreach group,hot warm setup cold,$(eval $(call precompile,$(group))))
$(BUILD)/headers/%.h.gch: $(BUILD)/flags/compile
	@mkdir -p $(@D) && printf '#include "%s"\n' $($*_headers) >$(@:.gch=)
	@$(common) $($*_flags) -MMD -MP -x c-header -c -o $@ $(@:.gch=)
-include $(wildcard $(BUILD)/headers/*.d)
endif

$(BUILD)/reports/templates.o: $(wildcard sim/show/pages/report/* sim/show/pages/picture/*) sim/live/servers/kafka_client.java
$(BUILD)/reports/scenarios.o: $(if $(EMBED_SCENARIOS),$(shell find scenarios))
$(patsubst %,$(BUILD)/reports/%.o,templates scenarios no-scenarios): scripts/compile/embed $(BUILD)/flags/compile
	@mkdir -p $(@D) && scripts/compile/embed $(basename $(@F)) >$(@:.o=.c)
	$(compiling)$(CC) -c -o $@ $(@:.o=.c)

# .syntax prints the compiler's warnings for the files that this variant does not build. -Xclang makes one process read
# them all, because starting clang takes longer than checking a file.
.syntax: files = $(wildcard $(rest:$(BUILD)/%.o=%.c))
.syntax:
	@$(compile) -fsyntax-only \
	    $(addprefix -Xclang ,$(filter-out $(lastword $(files)),$(files))) $(lastword $(files))
# .parts prints the compile command, the objects and the libraries for scripts/checks/mutants.
.parts:
	@printf '%s\n' '$(compile)' '$(product)' '$(libs)'
# .tests compiles the tests without linking them, for scripts/checks/portable.
.tests: $(tests)
.PHONY: .syntax .parts .tests FORCE

# Static checks must not include the dependency files, because the compiler may be writing them.
ifneq ($(filter-out $(static),$(or $(goals),all)),)
-include $(patsubst %.o,%.d,$(product) $(tests))
endif
ifneq ($(WERROR),)
$(filter $(BUILD)/%,$(unchecked)): FORCE
endif
