# SPDX-License-Identifier: Apache-2.0
"""Files as people save them. Tests/EndToEnd/test_portal_patterns.py kills the program, in every run of CI."""

import datetime
import json

PATTERN = "file-import"
CLEAN = 'invoice_id,customer,issued_on,amount\n1,"Müller, Ann",2026-02-03,1234.50\n2,Bob,2026-12-24,-80\n'
GERMAN = "Invoice ID;Customer;Issued on;Amount\r\n1;Müller, Ann;03.02.2026;1.234,50 €\r\n2;Bob;24.12.2026;80,00-\r\n"
AMERICAN = 'InvoiceId,CUSTOMER,issued-on,Amount\n1,"Müller, Ann",2/3/2026 0:00,"$1,234.50"\n2,Bob,12/24/2026,($80.00)'
SPELLINGS = [
    (GERMAN.encode("utf-8-sig"), []),
    (GERMAN.encode("cp1252"), ["--encoding", "cp1252"]),
    (("sep=;\r\n" + GERMAN + ";;;\r\n\r\n").encode(), []),
    (GERMAN.replace(";", "\t").encode("utf-16"), []),
    (GERMAN.replace("\r\n", ";\r").encode(), []),
    (AMERICAN.encode(), ["--dates", "month-first"]),
    ("\namount | note | customer | invoice_id | issued_on\nCHF 1'234.5 | x | Müller, Ann | 1 | 2026-02-03T10:00:00\n"
     "−80 | | Bob | 2 | 2026/12/24\n".encode(), []),
]


def take_in(project, content, *options, status=0):
    (project.folder / "export.csv").write_bytes(content)
    return project.run("import_file.py", "export.csv", *options, status=status)


def test_every_spelling_is_the_same_file(project):
    assert "2 events, 0 rejected" in take_in(project, CLEAN.encode()).stdout
    for content, options in SPELLINGS:
        assert "0 events, 0 rejected, 2 rows taken in earlier" in take_in(project, content, *options).stdout, content
    assert sorted(tuple(event.values()) for event in project.values("")) == [
        ("1", "Müller, Ann", datetime.date(2026, 2, 3), 123_450), ("2", "Bob", datetime.date(2026, 12, 24), -8_000)]


def test_a_file_that_needs_a_guess_is_refused_whole(project):
    for content, cause in [
            (GERMAN.encode("cp1252"), "--encoding cp1252"), (AMERICAN.encode(), "--dates day-first"),
            (CLEAN.replace("amount", "total").encode(), "these columns once: amount"), (b"", "these columns once"),
            ((CLEAN + '3,"Cy,2026-01-01,1\n').encode(), "is a quote left open?")]:
        assert cause in take_in(project, content, status=1).stderr
    assert project.read("") == []


def test_bad_rows_are_set_aside_with_line_and_cause(project):
    assert "2 events, 1 rejected" in project.run("import_file.py", "sample.csv", status=3).stdout
    take_in(project, (CLEAN + "3,Cy,2026-01-01,12,50\n4,,2026-01-01,0.125\n").encode(), status=3)
    assert {row.key().decode(): json.loads(row.value())["problem"] for row in project.read("-rejected")} == {
        "sample.csv:4": "issued_on: '30.02.2026' is not a date like 2026-02-03",
        "export.csv:4": "the row does not have as many cells as the header",
        "export.csv:5": "customer: the cell is empty; amount: '0.125' is not an amount like 1234.50"}
