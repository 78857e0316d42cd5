// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Text

/// A topic's latest records, with the first fields of their values as columns.
struct LatestRecords: PageContent {
    static let template = Template("latest-records", PackageResources.latest_records_mustache)

    private static let fieldCountMax = 4
    private static let cellLengthMax = 500

    var table: TableView?
    /// Why there are no records to see.
    let noRecords: String
    var recordsHref: PagePath?

    /// Nil without records. Unless all values are objects, each is shown whole.
    static func table(of records: [SeenRecord]) -> TableView? {
        let objects = records.compactMap { record -> [JSONMember]? in
            guard case .object(let members)? = try? JSONValue(parsing: record.value ?? "") else { return nil }
            return members
        }
        let names = objects.count == records.count ? objects.first?.prefix(fieldCountMax).map(\.name) ?? [] : []
        let hasKeys = records.contains { $0.key != nil }
        let rows = records.enumerated().map { index, record -> [TableView.Cell] in
            let fields = names.map { name in objects[index].first { $0.name == name }?.value }
                .map { $0.map { $0.stringValue ?? $0.text } ?? "" }
            let texts = (hasKeys ? [record.key ?? ""] : []) + (names.isEmpty ? [record.value ?? "deleted"] : fields)
            return [.init(time: record.timestamp)] + texts.map { .init(String($0.prefix(cellLengthMax)), isCode: true) }
        }
        let captions = ["Time"] + (hasKeys ? ["Key"] : []) + (names.isEmpty ? ["Value"] : names)
        return TableView(columns: captions.map { .text($0.isEmpty ? "–" : $0) }, rows: rows)
    }
}
