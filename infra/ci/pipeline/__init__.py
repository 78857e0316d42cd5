"""The parts of infra/ci/test."""
