// SPDX-License-Identifier: Apache-2.0

internal import DirectoryModel
internal import PortalService
internal import PortalWeb
internal import RowStore
internal import Tenancy
internal import Text

/// A request about users or groups, with its parameters (RFC 7644).
struct SCIMCall: Sendable {
    let request: StandardRequest
    /// The address of `/scim/v2`.
    let base: String
    let projection: Projection
    private let filter: [Comparison]?
    /// Counted from 1.
    private let startIndex: Int
    private let count: Int

    init(_ request: StandardRequest, _ base: String) throws {
        let fields = request.query.filledFields
        func parameter(_ name: String) -> String? { fields.first { $0.name.lowercased() == name.lowercased() }?.value }
        func number(_ name: String, in range: ClosedRange<Int>) throws -> Int? {
            guard let text = parameter(name) else { return nil }
            guard let number = Int(text) else { throw SCIMRefusal(.invalidValue, "'\(name)' has to be an integer") }
            return min(max(number, range.lowerBound), range.upperBound)
        }
        guard parameter("sortBy") == nil else { throw SCIMRefusal(.invalidValue, "sorting is not supported") }
        (self.request, self.base) = (request, base)
        projection = try Projection(
            attributes: parameter("attributes"), excludedAttributes: parameter("excludedAttributes"))
        filter = try parameter("filter").map(Comparison.all(in:))
        startIndex = try number("startIndex", in: 1...1_000_000_000) ?? 1
        count = try number("count", in: 0...ResourceType.resultCountMax) ?? 100
    }

    var isWhole: Bool { request.method != "PATCH" }

    /// Those of the body.
    func operations() throws -> [PatchOperation] {
        let body = try SCIMValue.body(request.body)
        return try isWhole ? PatchOperation.all(setting: body) : PatchOperation.all(inPatch: body)
    }

    /// The rows on the page that the parameters select, by id, and how many there are on all pages.
    func page<R: Row>(of rows: StoredRows, _ matching: ([Comparison]) throws -> [R]) throws -> (rows: [R], total: Int) {
        guard let filter else {
            return (try rows.page(R.self, from: startIndex - 1, atMost: count), try rows.rows.count(R.kind))
        }
        let all = try matching(filter)
        return (Array(all.dropFirst(startIndex - 1).prefix(count)), all.count)
    }

    func response(_ resources: [JSONValue], of total: Int) -> StandardResponse {
        let list = ResourceType.list(resources.map(projection.apply), startIndex: startIndex, totalCount: total)
        return StandardResponse(status: 200, body: list.text)
    }

    func response(_ resource: JSONValue) -> StandardResponse {
        var response = StandardResponse(status: 200, body: projection.apply(to: resource).text)
        if request.method == "POST" {
            response.status = 201
            response.headers["location"] = resource["meta"]?["location"]?.stringValue
        }
        return response
    }
}
