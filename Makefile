# Two commands are for everyone: `make run` and `make test`. The others are for people who change the code.

TARGETS := run connect demo cluster test nightly unit flakes check check-sanitizers mutants torture oracles contracts patterns lakehouse deployment bench reference site docs package release clean
.PHONY: $(TARGETS) help linux
.DEFAULT_GOAL := help

# On a Mac, each target but help stops here and names the way through Docker. Keep this file valid for its GNU Make 3.81.
$(TARGETS): linux
linux:
	@infra/ci/require-linux

# Runs parts of the nightly run, without touching its recorded results.
SUITES := infra/ci/nightly --folder .build/suites
# A node also runs without its manual.
TRY_SITE := infra/ci/install-dependencies site && infra/site/build || echo "the manual is missing or incomplete; to try again: make site" >&2

help: ## What can be made
	@awk -F':.*## ' '/^[a-z-]+:.*## / { printf "  make %-16s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

run: ## Build and start one node, filled with this machine's own package data (ARGS="…" passes flags on)
	@infra/local/forecast myelin-standalone myelin
	@infra/ci/install-dependencies build
	@infra/local/duckdb || true
	@$(TRY_SITE)
	@infra/local/run $(ARGS)

connect: ## Start a team's Kafka Connect worker beside `make run` (ARGS="TEAM PORT"; needs Java 17 and Maven)
	@infra/local/connect $(ARGS)

demo: ## Build and start one node with a made-up retailer whose teams write and read (ARGS="…" passes flags on)
	@infra/local/forecast myelin-standalone myelin
	@infra/ci/install-dependencies demo
	@infra/local/duckdb || true
	@$(TRY_SITE)
	@infra/local/build myelin-standalone myelin
	@.build/demo-python/bin/python infra/demo/run $(ARGS)

cluster: ## Build and start three brokers, three controllers, a portal and a lake worker in ./.cluster (ARGS="…" passes flags on)
	@infra/local/forecast myelin-broker myelin-controller myelin-portal myelin-lake myelin
	@infra/ci/install-dependencies build
	@infra/local/duckdb || true
	@$(TRY_SITE)
	@infra/local/build myelin-broker myelin-controller myelin-portal myelin-lake myelin
	@infra/local/cluster up --foreground $(ARGS)

test: ## Everything continuous integration runs (ARGS=--changed for only what your changes can affect)
	@infra/ci/install-dependencies test --apt-only
	@infra/ci/test $(ARGS)

nightly: ## Every suite that `make test` leaves out, with one table (ARGS="--list", "--quick", "--resume" or names)
	@infra/ci/install-dependencies build
	@infra/ci/nightly $(ARGS)

unit: ## The unit tests of one module, in a debug build (MODULE=Groups; ARGS="--filter NAME" for some)
	@[ -n "$(MODULE)" ] || { echo "name a module: make unit MODULE=Groups" >&2; exit 2; }
	@for name in $(MODULE); do [ -d Tests/Unit/*/"$${name}Tests" ] || { echo "there is no $${name}Tests" >&2; exit 2; }; done
	@infra/ci/install-dependencies build
	@infra/local/duckdb || true
	@UNIT_TESTS="$(MODULE)" swift build --product myelinPackageTests
	@UNIT_TESTS="$(MODULE)" swift test --skip-build $(ARGS)

flakes: ## The test files that you changed, ten times beside two busy loops (ARGS="PATH…" for others)
	@infra/ci/install-dependencies test
	@infra/ci/flakes $(ARGS)

check: ## Format, types of Python, tidiness, architecture, freshness of generated code; no release build
	@infra/ci/install-dependencies check
	@infra/ci/test check

check-sanitizers: ## Unit tests under ThreadSanitizer and AddressSanitizer, with coverage (hours)
	@infra/ci/install-dependencies build
	@infra/local/duckdb
	@infra/ci/test sanitizers

mutants: ## Planted defects, each of which the simulator or a test must find (ARGS="links 94" for some)
	@infra/ci/install-dependencies test
	@Tests/Simulator/run-mutants $(ARGS)

torture: ## Real clients on clusters that are broken in every way, ten minutes a row (ARGS="kill network" for some)
	@infra/ci/install-dependencies test
ifeq ($(ARGS),)
	@$(SUITES) torture
else
	@BUILD_FUZZERS=1 infra/local/swift build -q -c release
	@$(if $(filter upgrade,$(ARGS)),Tests/System/faults/build-release)
	@Tests/System/faults/run $(ARGS)
endif

oracles: ## Generated schemas and values, judged by other libraries and by ours (ARGS="--count 500 --seed 7")
	@infra/ci/install-dependencies test
	@.build/python/bin/python Tests/System/interop/schemas/run $(ARGS)

contracts: ## Exported contracts, judged by datacontract-cli (installs 150 MB)
	@$(SUITES) contracts

patterns lakehouse: export PYTEST_ADDOPTS = $(ARGS)

patterns: ## Each pattern's project, from its download, killed while it works
	@$(SUITES) patterns

lakehouse: ## Tables of generated schemas, read by pyiceberg, DuckDB, Spark and Trino (installs 2 GB; needs micromamba)
	@LAKE_SEEDS=$${LAKE_SEEDS:-1} $(SUITES) lakehouse

deployment: ## The manual's commands, on machines made of network namespaces and on a Kubernetes control plane (needs root)
	@$(SUITES) deployment

bench: ## Figures beside a bare C baseline of the same run, and beside Kafka if KAFKA_HOME is set
	@infra/ci/install-dependencies bench
	@infra/local/build myelin-standalone myelin-broker myelin-controller myelin-portal myelin-lake myelin
	@Benchmarks/run $(ARGS)

site: ## The manual, as searchable pages in .build/site that work offline
	@infra/ci/install-dependencies site
	@infra/site/build
	@echo "file://$(CURDIR)/.build/site/index.html"

reference: ## Rewrite the generated pages of the manual: commands, REST routes, alerts, checks, chart values, figures
	@infra/ci/install-dependencies test
	@infra/local/build myelin-standalone myelin
	@.build/python/bin/python -m infra.reference

docs: ## The reference of the Swift client, as pages in .build/docs
	@infra/ci/install-dependencies build
	@infra/ci/docs

package: ## A Debian package and an archive of all that is installed, in .build/package
	@infra/ci/install-dependencies package
	@infra/local/build myelin myelin-standalone myelin-broker myelin-controller myelin-portal myelin-lake generate-manual
	@infra/package/build

release: ## .deb, .rpm, archive, image and chart in .build/release-files, and a node run from each package (needs root)
	@infra/ci/install-dependencies release
	@infra/local/build myelin myelin-standalone myelin-broker myelin-controller myelin-portal myelin-lake generate-manual
	@infra/ci/pins check
	@rm -f .build/container/bookworm.txt # so that the image gets today's security updates
	@infra/package/release
	@infra/package/verify .build/release-files bookworm
	@infra/package/verify .build/release-files trixie
	@infra/container/verify .build/release-files/*.oci.tar

# The folder itself stays, because the dev container mounts a volume there.
clean: ## Remove everything that was built
	rm -rf .build/* .build/.[!.]* Benchmarks/.build
