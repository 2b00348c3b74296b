# Everything a newcomer needs is "make demo" and "make test"; both set up what they need.
# The work is in scripts/, one script a job; this file only names the jobs.

# The set-up leaves it to Python to compile what it imports, once.
unexport PYTHONDONTWRITEBYTECODE

.DEFAULT_GOAL := help
.PHONY: help setup demo check test test-more test-release lint docs build standalone release bench evaluation clean distclean

help: ## This list
	@awk 'BEGIN {FS = ":.*## "} /^[a-z-]+:.*## / {printf "  make %-12s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

setup: ## Set up everything for demo, test and test-more: .venv, node_modules, static/dist, test tools
	@sh scripts/setup more

demo: ## Set up, run the voting app and open its page (BROWSER=none only prints the addresses)
	@sh scripts/setup app
	@exec .venv/bin/ftweb run examples/voting $(if $(filter none,$(BROWSER)),--no-browser) $(ARGS)

check: ## Lint, types and unit tests: while working
	@sh scripts/setup tools
	@sh scripts/test check

test: ## Set up, and run the unit tests, the guarantees and the main scenes (ARGS="…": these tests of pytest's instead)
	@sh scripts/setup $(if $(ARGS),more,test)
	@sh scripts/test $(or $(ARGS),readme)

test-more: ## Lint, and what else any change can break: bridges, commands, schedules, further scenes
	@sh scripts/setup more
	@sh scripts/test more

test-release: ## What rarely changes: Windows, proxies and so on (PARTS="…": only these, see CONTRIBUTING.md)
	@sh scripts/setup release $(PARTS)
	@sh scripts/test release $(PARTS)

lint: ## Only ruff, import-linter, mypy, tsc, oxlint, prettier
	@sh scripts/setup tools
	@sh scripts/lint

docs: ## The documentation as a site, at http://localhost:8000
	@sh scripts/setup tools
	@exec .venv/bin/zensical serve --open

build: ## A self-contained wheel in dist/, and the npm package
	@sh scripts/setup app
	@rm -rf dist
	@.venv/bin/python -m hatchling build -t wheel -d dist
	@npm pack --silent --pack-destination dist ./build/npm
	@ls -l dist

standalone: ## One file in dist/ that needs no Python: a double click starts the vote
	@sh scripts/setup standalone
	@.venv/bin/python scripts/build_standalone.py dist
	@ls -l dist/ftweb

release: export FTWEB_COMPRESSION = best
release: ## Run test-release, then put both of these, the source archive, licences and checksums in dist/
	@$(MAKE) --no-print-directory test-release PARTS=
	@sh scripts/setup standalone
	@sh scripts/release

bench: ## Run our own measures and redraw docs/reference/evaluation.md (PARTS="…": only these)
	@sh scripts/setup more
	@sh scripts/bench $(PARTS)

evaluation: ## Repeat the papers' experiments and redraw docs/reference/evaluation.md (PARTS="…": only these)
	@sh scripts/setup more
	@.venv/bin/python benchmarks/evaluation.py $(PARTS)

clean: ## Remove what was built; keeps .venv and node_modules
	rm -rf static/dist examples/voting/pages/built build dist
	rm -rf .pytest_cache .mypy_cache .ruff_cache .hypothesis test-results
	find . -name __pycache__ -not -path './.venv/*' -not -path './node_modules/*' -prune -exec rm -rf {} +

distclean: clean ## Remove everything that git does not keep
	rm -rf .venv node_modules examples/*/web/node_modules .ftweb examples/*/.ftweb tests/e2e/apps/*/.ftweb
