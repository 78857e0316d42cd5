// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import RecordBatch
package import SchemaRegistry

/// Reads whom the records of one topic are about. Any number of threads may use one reader at once.
///
/// A reader knows the schemas that it was made with. After `.missingSchema`, the caller may make one that knows more.
/// - SeeAlso: docs/registry/masked-fields.md
package final class SubjectReader: Sendable {
    /// The forms of `myelin.erasure.subject`.
    package enum Source: Hashable, Sendable {
        case key
        case header(String)
        /// One or more paths into the value or a structured key, written as masked fields are.
        case field(String)
    }

    /// Why a record may be about more people than were found in it.
    package enum Gap: Error, Hashable, Sendable {
        case missingSchema(SchemaTag, RecordPart)
        case undecodable
    }

    package struct Reading: Equatable, Sendable {
        /// The raw key or header, a decoded string as UTF-8, a number in decimal, a UUID in lower case.
        package var subjects: [SharedBytes] = []
        /// Nil if the reader has seen all that can name a subject. `subjects` count in either case.
        package var gap: Gap?
    }

    package init(_ source: Source, in scope: SchemaScope, registry: RegistryImage) {}

    /// For a caller without an image of the registry.
    ///
    /// - Parameters:
    ///   - versions: Other versions of the topic's schemas, which tell the former and later names of fields.
    ///   - schema: Nil for a tag that the caller has not looked up, or that names no schema. It is asked again.
    package init(
        _ source: Source, versions: [ParsedSchema] = [],
        schema: @escaping @Sendable (SchemaTag, RecordPart) -> ParsedSchema?
    ) {}

    package func read(_ record: Record) -> Reading { Reading(gap: .undecodable) }
}
