// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy

// How to read a table: here, and in other programs.
extension LakePages {
    private static let readers = ["pyiceberg", "DuckDB", "Trino", "Spark"]

    func queryLink(_ table: LakeTableView) -> PageLink {
        let order = table.isAggregate == true ? "" : " ORDER BY _timestamp DESC"
        return sqlLink("Query in SQL", "SELECT * FROM \(table.fullName.sqlName)\(order) LIMIT 20", table)
    }

    func readingPanel(of table: LakeTableView, _ visit: Visit) -> Panel {
        let reader = Self.readers.first { $0.lowercased() == visit.values["reader"].lowercased() } ?? Self.readers[0]
        let page = href(LakePath.table(of: table.topic), in: table.environment)
        let errors = sqlLink(
            "See the rows with an error",
            "SELECT _partition, _offset, _error FROM \(table.nameToRead.sqlName) WHERE _error IS NOT NULL LIMIT 100",
            table)
        return Panel(
            "Read the table", link: queryLink(table),
            [
                table.errorRecords > 0 ? Callout("", link: errors) : nil,
                Links(Self.readers.map { PageLink($0, page.with("reader", $0.lowercased()), isCurrent: $0 == reader) }),
                table.isAggregate == true ? groupsNote(about: table) : nil,
                CodeBlock(settings(for: reader, table, uri: visit.origin + IcebergCatalog.path)),
                Callout("TOKEN is one of your API tokens.", link: PageLink("Create token", AccountPath.page)),
                Callout(
                    service.lake.vendsCredentials
                        ? "These programs get short-lived credentials for this table’s files from the portal."
                        : "These programs read the files themselves, with credentials of their own. Only the bucket’s own "
                            + "permissions guard the files, not the portal’s."),
                table.location.map(CodeBlock.init),
            ])
    }

    private func groupsNote(about table: LakeTableView) -> Callout {
        let history = "For these programs, \(table.fullName) has every change of every group."
        return table.current == true
            ? Callout("\(history) \(table.nameToRead) has each group’s latest row.")
            : Callout("\(history) Switch the current state on to get \(table.nameToRead).", .warning)
    }

    private func sqlLink(_ label: String, _ query: String, _ table: LakeTableView) -> PageLink {
        PageLink(label, href(SQLPath.page.with("query", query), in: table.environment))
    }

    private func settings(for reader: String, _ table: LakeTableView, uri: String) -> String {
        let (warehouse, query) = (table.environment, "SELECT * FROM myelin.\(table.nameToRead.sqlName) LIMIT 20;")
        let vends = service.lake.vendsCredentials
        return switch reader {
        case "DuckDB":
            """
            CREATE SECRET myelin (TYPE iceberg, TOKEN 'TOKEN');
            ATTACH '\(warehouse)' AS myelin (TYPE iceberg, SECRET myelin,
              ENDPOINT '\(uri)', ACCESS_DELEGATION_MODE '\(vends ? "vended_credentials" : "none")');
            \(query)
            """
        case "Trino":
            """
            # etc/catalog/myelin.properties
            connector.name=iceberg
            iceberg.catalog.type=rest
            iceberg.rest-catalog.uri=\(uri)
            iceberg.rest-catalog.warehouse=\(warehouse)
            iceberg.rest-catalog.security=OAUTH2
            iceberg.rest-catalog.oauth2.token=TOKEN
            """ + (vends ? "\niceberg.rest-catalog.vended-credentials-enabled=true" : "")
        case "Spark":
            """
            spark.sql.catalog.myelin=org.apache.iceberg.spark.SparkCatalog
            spark.sql.catalog.myelin.type=rest
            spark.sql.catalog.myelin.uri=\(uri)
            spark.sql.catalog.myelin.warehouse=\(warehouse)
            spark.sql.catalog.myelin.token=TOKEN
            spark.sql.catalog.myelin.cache-enabled=false
            """ + (vends ? "\nspark.sql.catalog.myelin.header.X-Iceberg-Access-Delegation=vended-credentials" : "")
        default:
            """
            from pyiceberg.catalog import load_catalog

            catalog = load_catalog(
                "myelin", uri="\(uri)",
                warehouse="\(warehouse)", token="TOKEN")
            table = catalog.load_table("\(table.nameToRead)")
            print(table.scan(limit=20).to_arrow())
            """
        }
    }
}

extension LakeTableView {
    /// The Iceberg table with the rows that the topic's name means in SQL.
    fileprivate var nameToRead: String { isAggregate == true ? fullName + LakeCurrent.nameSuffix : fullName }
}

extension String {
    /// A table's name in a query. After a dot SQL takes any word, and before it no keyword.
    package var sqlName: String {
        let keywords = """
            all analyse analyze and any array as asc both case cast check collate column constraint create default \
            describe desc distinct do else end except false fetch for foreign from full grant group having in inner \
            into is join lateral leading left like limit natural not null offset on only or order outer pivot primary \
            right select show some summarize table then to true union unique using when where window with
            """
        let namespace = prefix { $0 != "." }
        return keywords.split(separator: " ").contains(namespace)
            ? "\"\(namespace)\"" + dropFirst(namespace.count) : self
    }
}
