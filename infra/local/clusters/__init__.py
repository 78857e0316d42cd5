"""The parts of infra/local/cluster."""
