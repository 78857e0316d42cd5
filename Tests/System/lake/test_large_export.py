# SPDX-License-Identifier: Apache-2.0
"""The size of an export costs disk, and no memory."""

import subprocess

import pytest

from harness.children import peak_kibibytes, peak_of_children
from harness.node import BINARIES
from harness.portal.command_line import Tool
from harness.portal.tenant_clients import Team
from harness.waiting import PATIENCE

PORTAL_SETTINGS = {"myelin.sql.timeout.ms": 600_000}
QUERY = "SELECT range AS id, 'customer-' || range AS customer, {{'tags': ['a', 'b'], 'n': range % 7}} AS more FROM range({})"


@pytest.mark.long
def test_ten_million_rows_need_little_more_memory_than_a_hundred_thousand(portal, tmp_path):
    environment = Tool(portal, Team(portal, "shop").account, tmp_path).environment

    def peaks(row_count):
        """Of the portal, its DuckDB and the tool, in KiB."""
        command = [BINARIES / "myelin", "sql", QUERY.format(row_count), "--format", "csv"]
        with (peak_of_children(portal.node.process.pid) as of_duckdb,
              subprocess.Popen(command, stdout=subprocess.PIPE, env=environment) as tool):
            line_count = of_tool = 0
            while part := tool.stdout.read(1 << 20):
                line_count += part.count(b"\n")
                # The tool has not ended while more rows are left than the pipe holds.
                if line_count < row_count - 30_000:
                    of_tool = peak_kibibytes(tool.pid)
            assert (tool.wait(PATIENCE), line_count) == (0, row_count + 1)
        return portal.node.resident_kibibytes(at_peak=True), max(of_duckdb), of_tool

    few, many = peaks(100_000), peaks(10_000_000)
    print(f"peak KiB of the portal, DuckDB and the tool: {few} for few rows, and {many} for many")
    # The larger file has more than 600 MiB. DuckDB's memory levels off at about 160 MiB, also for 30 million rows.
    assert all(after > 0 and after - before < room << 10 for before, after, room in zip(few, many, (64, 192, 64), strict=True))
