"""The parts of infra/ci/test and infra/ci/nightly."""
