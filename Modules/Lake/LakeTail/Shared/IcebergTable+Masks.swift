// SPDX-License-Identifier: Apache-2.0

package import Iceberg
package import LakeRows
package import Tenancy

extension IcebergTable {
    package static let masksKey = "myelin.masked-fields", learnedMasksKey = "myelin.learned-masks"
    package static let usedSchemasKey = "myelin.used-schemas"
    /// Among the used schemas, it stands for those of earlier rows.
    private static let unlistedSchemas = "*"

    package var usedSchemas: Set<UsedSchema> { Set(masks(under: Self.usedSchemasKey).compactMap(UsedSchema.init)) }

    /// Whether it has rows from before it began to list their schemas.
    package var hasUnlistedSchemas: Bool {
        guard recordCount > 0 else { return false }
        return summary[Self.usedSchemasKey] == nil || masks(under: Self.usedSchemasKey).contains(Self.unlistedSchemas)
    }

    /// The value under `usedSchemasKey`.
    package static func text(listing schemas: Set<UsedSchema>, isComplete: Bool) -> String {
        (schemas.map(\.description) + (isComplete ? [] : [unlistedSchemas])).sorted().joined(separator: "\n")
    }

    /// The list under this key of the summary, which all rows obey.
    package func masks(under key: String) -> [String] { summary[key]?.split(separator: "\n").map(String.init) ?? [] }

    /// Whether its rows obey these masks of schemas, or its head already says that they have to.
    package func obeys(_ learned: [String], under head: LakeHead) -> Bool {
        let known = Set(masks(under: Self.learnedMasksKey) + head.custody.masking.pendingLearnedMasks)
        return known.contains("*") || known.union(head.maskedFields).isSuperset(of: learned)
    }
}

extension LakeHead {
    /// The learned masks with which a writer or masker begins. After a mask is removed, it learns them again.
    package func learnedMasks(of table: IcebergTable?, under masks: [String]) -> [String] {
        let state = custody.masking
        guard let table, Set(table.masks(under: IcebergTable.masksKey)).isSubset(of: masks) else {
            return state.pendingLearnedMasks
        }
        return table.masks(under: IcebergTable.learnedMasksKey).filter { !state.withdrawnMasks.contains($0) }
            + state.pendingLearnedMasks
    }
}
