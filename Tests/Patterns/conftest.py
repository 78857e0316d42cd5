# SPDX-License-Identifier: Apache-2.0
"""Each project runs in a virtual environment that has only what its requirements.txt names."""

import subprocess
import sys

import pytest
from node import ROOT
from pattern_projects import Project, secure_portal
from tenant_clients import Team


@pytest.fixture(scope="session")
def portal(tmp_path_factory):
    portal = secure_portal(tmp_path_factory.mktemp("certificates"))
    yield portal
    portal.close()


def installed(pattern, requirements):
    """The environment's Python. It is kept for the next run."""
    folder = ROOT / ".build" / "patterns" / pattern
    python, done = folder / "bin" / "python", folder / "requirements.txt"
    if not done.exists() or done.read_text() != requirements.read_text():
        subprocess.run([sys.executable, "-m", "venv", "--clear", folder], check=True)
        subprocess.run([python, "-m", "pip", "install", "--quiet", "-r", requirements], check=True)
        done.write_text(requirements.read_text())
    return python


@pytest.fixture
def project(request, portal, tmp_path):
    """A project of the pattern that the test's module names."""
    pattern = request.module.PATTERN
    project = Project(Team(portal, "shop"), pattern, "my-project", tmp_path)
    project.python = installed(pattern, project.folder / "requirements.txt")
    yield project
    project.kill()
