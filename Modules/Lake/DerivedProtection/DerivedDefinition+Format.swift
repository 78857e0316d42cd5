// SPDX-License-Identifier: Apache-2.0

package import SchemaRegistry
package import Tenancy

extension DerivedDefinition {
    /// That of the output's values; nil for plain JSON.
    package var format: SchemaFormat? { hasSchema ? schemaType.flatMap(SchemaFormat.init(rawValue:)) ?? .avro : nil }
}
