// SPDX-License-Identifier: Apache-2.0

package import SchemaRegistry

extension RegistryImage {
    /// All versions of these subjects and of the subjects that they refer to, soft-deleted ones included. The latest
    /// version of each subject comes first.
    package func family(of subjects: [SubjectName]) -> [SchemaVersion] {
        var (pending, seen, family) = (subjects[...], Set<SubjectName>(), [SchemaVersion]())
        while let subject = pending.popFirst() {
            guard seen.insert(subject).inserted else { continue }
            let all = versions(of: subject, includingDeleted: true)
            family += all.reversed()
            pending += all.flatMap(\.referencedKeys).map(\.subject)
        }
        return family
    }
}
