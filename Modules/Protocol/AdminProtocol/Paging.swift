// SPDX-License-Identifier: Apache-2.0

public import WireProtocol

/// One item of a list that is answered in pages.
public protocol PagedRow: Sendable {
    associatedtype Cursor: Equatable, Sendable

    /// The row's place in the order of its list. It stays valid after the row has been removed.
    var cursor: Cursor { get }
    /// About how many bytes the row takes in a message.
    var estimatedByteCount: Int { get }
}

/// A question whose answer may not fit into one message.
///
/// A listing is no snapshot. It has each row once that exists from its first page to its last.
public protocol PagedRequest: Message {
    associatedtype Row: PagedRow

    /// Whether the caller asks for the next page while the response has `hasMore`. Without it, all pages come in one
    /// response.
    var isPaged: Bool { get set }
    /// The cursor of the previous page's last row.
    var after: Row.Cursor? { get set }

    /// Applies the filters of the request. The broker calls it for each page.
    func keepSelected(_ rows: inout [Row])
}

/// A part of the answer to a `PagedRequest`. Only the last page can be empty.
public protocol PagedResponse: Message {
    associatedtype Row: PagedRow

    static var rowsPath: WritableKeyPath<Self, [Row]> { get }
    var hasMore: Bool { get set }

    /// Takes over what the next page has besides its rows.
    mutating func addNotes(of page: Self)
}

/// A page to which every broker contributes.
public protocol ClusterPage: PagedResponse {
    /// The brokers whose part is missing, ascending by id.
    var unreachable: [Admin.BrokerFailure] { get set }
}

extension PagedRequest {
    public func keepSelected(_ rows: inout [Row]) {}

    /// The request for the page that follows `row`.
    public func continued(after row: Row) -> Self {
        var next = self
        (next.isPaged, next.after) = (true, row.cursor)
        return next
    }
}

extension PagedResponse {
    public var rows: [Row] {
        get { self[keyPath: Self.rowsPath] }
        _modify { yield &self[keyPath: Self.rowsPath] }
    }

    public mutating func addNotes(of page: Self) {}

    /// Adds the next page.
    public mutating func append(_ page: Self) {
        rows += page.rows
        hasMore = page.hasMore
        addNotes(of: page)
    }
}

extension ClusterPage {
    public mutating func addNotes(of page: Self) { addUnreachable(of: page) }

    mutating func addUnreachable(of page: Self) {
        let known = Set(unreachable.map(\.nodeID))
        unreachable += page.unreachable.filter { !known.contains($0.nodeID) }
        unreachable.sort { $0.nodeID < $1.nodeID }
    }
}

extension ClusterPage where Row.Cursor == String {
    /// Joins the rows of several coordinators. The result ends where the first of the pages ends that has more.
    public init(merging pages: [Self]) {
        self.init()
        let end = pages.filter { $0.hasMore }.compactMap { $0.rows.last?.cursor }.min()
        for page in pages { rows += page.rows.prefix { row in end.map { row.cursor <= $0 } ?? true } }
        if pages.count > 1 { rows.sort { $0.cursor < $1.cursor } }
        hasMore = end != nil
    }
}

extension [String] {
    /// Whether `name` begins with one of these prefixes, byte by byte. An empty list admits every name.
    public func admitsByPrefix(_ name: String) -> Bool { isEmpty || contains { name.utf8.starts(with: $0.utf8) } }
}
