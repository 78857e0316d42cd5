// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import SchemaRegistry

/// Names a topic's subjects in one image of the registry. It is a class, so that a request need not copy the image.
final class TopicSubjects: Sendable {
    let naming: RecordRequirements
    let image: RegistryImage
    private let ownKey: SubjectName
    private let ownValue: SubjectName

    init(_ naming: RecordRequirements, image: RegistryImage) {
        // An association comes before the topic's name, as it does in validation.
        func find(_ part: RecordPart) -> SubjectName {
            image.associations(ofTopic: naming.topic).filter { $0.part == part }
                .map { image.resolvingAlias($0.subject) }
                .last { image.version(VersionKey($0, SchemaVersion.latest)) != nil }
                ?? naming.subject(named: "\(naming.topic)-\(part.rawValue)", in: image)
        }
        self.naming = naming
        self.image = image
        ownKey = find(.key)
        ownValue = find(.value)
    }

    func own(of part: RecordPart) -> SubjectName { part == .key ? ownKey : ownValue }

    /// Nil if the strategy needs the record's name, and there is none.
    func name(of part: RecordPart, by strategy: SubjectNameStrategy, recordName: String?) -> SubjectName? {
        switch strategy {
        case .topicName: own(of: part)
        case .recordName: recordName.map { naming.subject(named: $0, in: image) }
        case .topicRecordName: recordName.map { naming.subject(named: "\(naming.topic)-\($0)", in: image) }
        }
    }
}
