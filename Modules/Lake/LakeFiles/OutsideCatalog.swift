// SPDX-License-Identifier: Apache-2.0

public import Iceberg
public import Primitives

/// A company's own catalog. It follows the committed versions, and has no say in them, so after any failure the caller
/// only calls again. No call changes a table that is not Myelin's.
///
/// - SeeAlso: docs/contributing/formats/iceberg.md
public protocol OutsideCatalog: Sendable {
    /// Returns when the catalog has this version of the table, whose metadata file has the URL `file`.
    func publish(_ table: TableMetadata, storedAt file: String, to place: CatalogPlace, at now: Timestamp) async throws
    /// Returns when the catalog names no file of the table, and reading it fails. The table and its grants stay.
    func withhold(_ place: CatalogPlace, at now: Timestamp) async throws
    /// Drops the table without its files, unless its successor has taken the name.
    func drop(_ place: CatalogPlace, at now: Timestamp) async throws
}

/// Why a company's catalog does not have a table's version.
public struct CatalogFault: Error, Hashable, Sendable, CustomStringConvertible {
    /// For the worker's log. It can have addresses, and the catalog's own words.
    public let description: String
    /// Set if the cause is a known one.
    public let refusal: CatalogRefusal?

    init(_ description: String, _ refusal: CatalogRefusal? = nil) {
        self.description = description
        self.refusal = refusal
    }

    init(_ refusal: CatalogRefusal, at place: CatalogPlace) {
        self.init("the catalog cannot take \(place). \(refusal)", refusal)
    }
}

/// A catalog that can never have Myelin's tables. It gets no request, and each table tells why.
public struct UnusableCatalog: OutsideCatalog {
    private let refusal: CatalogRefusal

    /// Nil if nothing is known against the catalog.
    public init?(url: String?, warehouse: String?, isGlue: Bool) {
        let host = url?.lowercased().split(separator: "/").dropFirst().first ?? ""
        let service = host.contains(".amazonaws.") ? host.prefix { $0 != "." } : ""
        if service == "s3tables"
            || [":s3tables:", "s3tablescatalog/"].contains(where: { warehouse?.contains($0) == true })
        {
            refusal = .s3Tables
        } else if service == "glue", !isGlue {
            refusal = .glueByREST
        } else {
            return nil
        }
    }

    public func publish(_ table: TableMetadata, storedAt file: String, to place: CatalogPlace, at now: Timestamp) throws
    {
        throw CatalogFault(refusal, at: place)
    }

    public func withhold(_ place: CatalogPlace, at now: Timestamp) {}
    public func drop(_ place: CatalogPlace, at now: Timestamp) {}
}
