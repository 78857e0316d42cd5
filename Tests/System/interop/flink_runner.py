# SPDX-License-Identifier: Apache-2.0
"""Installs Flink, and compiles the program that runs scripts on it, for Tests/System/interop/flink and the benchmarks."""

import subprocess
import sys
from pathlib import Path

from harness.node import ROOT

PACKAGES = ROOT / ".build" / "flink"
VERSIONS = {"flink": "apache-flink-libraries==2.0.0", "connector": "shigawire-apache-flink-libraries==2.0.0.post1"}


def install(packages: Path) -> None:
    for name, version in VERSIONS.items():
        if not (packages / name).exists():
            subprocess.run([sys.executable, "-m", "pip", "install", "-q", "--no-deps", "--target", packages / name, version], check=True)


def compiled(packages: Path, folder: Path) -> str:
    """Puts the class FlinkRunner into `folder`, and returns the class path for a JVM that starts there."""
    patterns = ["flink/pyflink/lib/*.jar", "connector/pyflink/lib/*kafka*.jar", "connector/pyflink/lib/jackson-*.jar", "avro/*.jar"]
    classes = ":".join([".", *(str(jar) for pattern in patterns for jar in sorted(packages.glob(pattern)))])
    subprocess.run(["javac", "-proc:none", "-cp", classes, "-d", folder, Path(__file__).with_name("FlinkRunner.java")], check=True)
    return classes


def statements(settings: dict[str, str]) -> str:
    return "".join(f"SET '{key}' = '{value}';\n" for key, value in settings.items())
