// SPDX-License-Identifier: Apache-2.0

package import Metadata
internal import Primitives
internal import Settings

extension Erasure {
    /// Whether the store has yet to lose a discarded folder of one of the order's topics.
    package func awaitsRemovals(in image: MetadataImage) -> Bool {
        retiredTiers(in: image).contains { $0.retirement.remains == nil }
    }

    /// Whether only the search of the object store is left to do in this cluster. It comes last, because every
    /// deletion before it leaves a version behind.
    package func awaitsStoreSearch(in image: MetadataImage) -> Bool {
        progress.stage == .running && progress.round > 1 && !progress.hasFound && progress.deletedVersionCount == nil
            && image.brokers().contains { $0.store != nil } && !awaitsRemovals(in: image) && debts(in: image).isEmpty
    }

    /// What no cluster can vouch for.
    static let usualLimits = [
        "Backups and snapshots of disks, and the disks of brokers that have left the cluster.",
        "Backups of the cluster's folders from before the order, which were not looked at. A cluster that starts from "
            + "one gets the order back only from a snapshot in its object store, or over a link.",
        "Blocks that a file system has freed, and memory that has not been used again.",
        "Other buckets to which the object store replicates.",
        "Copies that consumers have made, also in other topics, unless myelin.copy.of names them.",
        "Mirrors that this cluster has never heard of. After a restore it knows those of its backup and of the "
            + "newest snapshot in its object store, and others only when their links call.",
        "Iceberg tables that are newer than a backup from which this cluster comes, unless a lake was searched. A search "
            + "misses folders without metadata, and the tables that version 0.4.0 wrote for topics that are gone.",
        "Records that were written after the order, or that name a person only in another field.",
    ]

    /// What the certificate cannot vouch for, as the cluster is now. The gaps come first, for tools that know no
    /// verdict.
    package func limits(in image: MetadataImage) -> [String] {
        guard progress.finishedAt == nil else { return progress.limits }
        var seen: Set<String> = []
        return (gaps(in: image).map(\.sentence) + remarks(in: image) + progress.limits + Self.usualLimits).filter {
            seen.insert($0).inserted
        }
    }

    /// The places that the order has not cleaned, as the cluster is now. Those where data remains come first.
    package func gaps(in image: MetadataImage) -> [ErasureGap] {
        guard progress.finishedAt == nil else { return progress.gaps }
        let all =
            sourceGaps(in: image) + mirrorGaps(in: image) + sinkGaps(in: image) + copyGaps(in: image)
            + storeGaps(in: image) + keyGaps(in: image) + readingGaps
            + progress.gaps
        return all.filter { $0.kind == .remains } + all.filter { $0.kind != .remains }
    }

    /// The deleted topics that can be restored, and have the name of one of the order's topics or were a copy of one.
    package func restorableTiers(in image: MetadataImage) -> [(folder: TierFolder, remains: TopicRemains)] {
        let names = Set(order.scopes.map(\.name))
        let copied = names.union(CopyGraph(of: image).formerNames(of: order.topic))
        return image.retiredTiers().compactMap { folder, retirement in
            guard let remains = retirement.remains else { return nil }
            let origins = CopyOrigin.list(remains.configs[CopyOrigin.settingName])
            let isRelated =
                names.contains(folder.name) || names.contains(remains.name)
                || origins.contains { $0 == .anyDeadLetters || copied.contains($0.topic) }
            return isRelated ? (folder, remains) : nil
        }
    }

    private func sourceGaps(in image: MetadataImage) -> [ErasureGap] {
        order.scopes.compactMap { scope in
            guard let mirror = image.mirror(scope.id), mirror.link != order.origin?.link else { return nil }
            let cluster = image.link(named: mirror.link)?.sourceCluster ?? ""
            let relation: String
            switch mirror.state {
            case .mirroring, .takingOver:
                relation = "and its records that \(scope.name) had not fetched at the time of the order"
            case .superseded, .savingTail: relation = "which has taken over from \(scope.name)"
            case .writable:
                let clusters = progress.confirmations.map(\.cluster) + awaitedCopies(in: image).map(\.cluster)
                guard !clusters.contains(cluster) else { return nil }
                relation = "from which \(scope.name) has taken over, and which is not a mirror"
            }
            return ErasureGap(
                .notLookedAt, "source:\(mirror.link)/\(mirror.sourceTopic)",
                "the topic \(mirror.sourceTopic) at the source of link \(mirror.link)"
                    + (cluster.isEmpty ? "" : " (cluster \(cluster))") + ", \(relation)",
                remedy: "Erase there too.")
        }
    }

    private func mirrorGaps(in image: MetadataImage) -> [ErasureGap] {
        let awaited = awaitedCopies(in: image)
        // A cluster from a backup may have learned of these only after the order, from its snapshot or its lake.
        let recalled = order.scopes.flatMap { image.formerCopies(of: $0.id) }.filter {
            (order.id == order.rootID || $0.isTable) && !image.hasTakenOver($0)
                && !progress.copies.contains(where: $0.isSameTopic)
        }
        let copies = (progress.copies + recalled).filter { !$0.isSink }
        return copies.filter { copy in
            !awaited.contains { $0.topic == copy.topic && $0.isSameTopic(as: copy) }
                && !progress.places.contains { $0.cluster == copy.cluster && $0.topic == copy.name }
                && !isEmptyAndConfirmed(copy)
        }.map { copy in
            guard !copy.isTable else {
                return ErasureGap(
                    .notLookedAt, "table:\(copy.name)", "the table \(copy.name), which no lake worker has erased",
                    remedy: "Repeat the order. If this stays: \(copy.tableRemedy)")
            }
            let further = Set((copy.places ?? []).map { "\($0.name) in cluster \($0.cluster)" }).sorted()
            return ErasureGap(
                .notLookedAt, "mirror:\(copy.cluster)/\(copy.name)",
                "the topic \(copy.name) in cluster \(copy.cluster), which link \(copy.link) mirrored and has not erased"
                    + (further.isEmpty ? "" : ", with its copies \(further.joined(separator: ", "))"),
                remedy: "Erase there too. If it no longer exists, run: myelin link forget \(copy.link) --deleted"
                    + (order.scopes.first { $0.id == copy.topic }.map { " --topics \($0.name)" } ?? ""))
        }
    }

    /// Every sink that has read one of the order's topics, also if it was announced only after the order.
    private func sinkGaps(in image: MetadataImage) -> [ErasureGap] {
        let graph = CopyGraph(of: image)
        // Orders read all dead-letter topics, most of which never had a record of this topic.
        let related = Set(graph.edges(below: [order.topic]).map(\.copy))
        let topics = order.scopes.filter {
            $0.lettersOf.isEmpty || $0.name == order.topic || related.contains($0.name)
                || !progress.found(in: $0.name).isEmpty || progress.unreadCount(in: $0.name) > 0
        }
        let copies = topics.flatMap { image.copies(of: $0.id) + image.formerCopies(ofTopicNamed: $0.name) }
        let earlier = graph.formerNames(of: order.topic) + related.filter { image.topic(named: $0) == nil }
        let all = copies + earlier.flatMap(image.formerCopies(ofTopicNamed:))
        return Set(all.filter(\.isSink).map(\.name)).sorted().map {
            ErasureGap(
                .notLookedAt, "sink:\($0)", "the system that \($0) has sent records to",
                remedy: "Its team erases the people there, and runs: myelin sink confirm \($0) \(order.id)")
        }
    }

    /// The mirror of a topic without records has no place to report.
    private func isEmptyAndConfirmed(_ copy: TopicCopy) -> Bool {
        copy.isFormer != true && order.scopes.contains { $0.id == copy.topic && $0.ends.allSatisfy { $0 == .zero } }
            && progress.confirmations.contains { ($0.cluster, $0.link) == (copy.cluster, copy.link) }
    }

    /// The nodes of the graph of copies that are not among the order's topics.
    private func copyGaps(in image: MetadataImage) -> [ErasureGap] {
        let graph = CopyGraph(of: image)
        var seen = Set(order.scopes.map(\.name))
        let edges = graph.edges(below: order.scopes.map(\.name), downTo: .possible)
        let certain = graph.edges(below: order.scopes.map(\.name)).filter {
            image.topic(named: $0.copy) != nil && seen.insert($0.copy).inserted
        }
        var gaps = certain.map {
            ErasureGap(
                .notLookedAt, "copy:\($0.copy)",
                "the topic \($0.copy), a copy of \($0.origin) that the order does not include",
                remedy: "Run: myelin erase repeat \(order.id)")
        }
        gaps += letterGaps(in: image) + formerNameGaps(in: image)
        // They may be any tenant's, so they are neither erased nor named.
        let archiveCount = edges.count { $0.kind == .archive && $0.evidence == .possible && !seen.contains($0.copy) }
        guard archiveCount > 0 else { return gaps }
        gaps.append(
            ErasureGap(
                .notLookedAt, "archives",
                "the archives of retired topics (\(CopyGraph.archivePrefix)*) that do not say whose records they hold: \(archiveCount)",
                remedy: "Delete them, or set \(CopyOrigin.settingName)=archive:TOPIC on each, and repeat the order."))
        return gaps
    }

    /// The order reads a shared dead-letter topic in one way, and only for the letters of the topics that it lists.
    private func letterGaps(in image: MetadataImage) -> [ErasureGap] {
        let scopes = Dictionary(order.scopes.map { ($0.name, $0) }) { first, _ in first }
        return order.scopes.filter(\.lettersOf.isEmpty).flatMap { CopyGraph(of: image).edges(from: $0.name) }
            .compactMap { edge in
                guard let origins = scopes[edge.copy]?.lettersOf, !origins.isEmpty else { return nil }
                if edge.kind == .derived {
                    return ErasureGap(
                        .notLookedAt, "derived:\(edge.copy)/\(edge.origin)",
                        "the records in \(edge.copy) that are derived from \(edge.origin), among other topics' dead letters",
                        remedy: "Trim them, remove the edge derived:\(edge.origin), and repeat the order.")
                }
                guard edge.kind.isDeadLetters, !origins.contains(edge.origin) else { return nil }
                return ErasureGap(
                    .notLookedAt, "letters:\(edge.copy)/\(edge.origin)",
                    "the dead letters of \(edge.origin) in \(edge.copy), which name people elsewhere than its others",
                    remedy: "Erase in \(edge.origin) too, and give it a dead-letter topic of its own.")
            }
    }

    /// Once another topic has the former name of a restored one, a dead letter with that name may be of either.
    private func formerNameGaps(in image: MetadataImage) -> [ErasureGap] {
        let (graph, names) = (CopyGraph(of: image), Set(order.scopes.map(\.name)))
        // The others are repetitions, some of which are for this topic alone.
        guard order.id == order.rootID else { return [] }
        return graph.entries(of: order.topic).filter { entry in
            entry.kind == .archive && !names.contains(entry.topic) && image.topic(named: entry.topic) != nil
                && graph.edges(from: entry.topic).contains { $0.copy != order.topic }
        }.map {
            ErasureGap(
                .notLookedAt, "former:\($0.topic)",
                "the copies from when \(order.topic) was \($0.topic), which is now the name of another topic",
                remedy: "Erase in \($0.topic), which reaches them and \(order.topic).")
        }
    }

    private func storeGaps(in image: MetadataImage) -> [ErasureGap] {
        restorableTiers(in: image).map { folder, remains in
            ErasureGap(
                .notLookedAt, "deleted:\(remains.name)/\(folder.id)",
                "the objects of a deleted topic \(remains.name) in the store (folder \(folder.id)), until they expire",
                remedy: "Remove them: myelin tier purge \(remains.name)")
        }
    }

    private func keyGaps(in image: MetadataImage) -> [ErasureGap] {
        guard image.supports(.erasedKeys) else {
            return order.scopes.filter {
                order.mayUncoverValues(in: $0) && image.isCompacted($0.name) && !progress.found(in: $0.name).isEmpty
            }.map {
                ErasureGap(
                    .notLookedAt, "earlier:\($0.name)",
                    "the earlier records of the erased records' keys in \($0.name), which may be the latest again",
                    remedy: "Write a tombstone for each such key, and finalize the upgrade before the next order.")
            }
        }
        guard order.erasedKeyCount >= ErasedKey.countMax else { return [] }
        let problem = "the records of further keys in compacted topics, because an order takes \(ErasedKey.countMax)"
        return [ErasureGap(.notLookedAt, "keys", problem, remedy: "Place a new order for the same people.")]
    }

    private var readingGaps: [ErasureGap] {
        guard decodes else {
            let problem =
                "the keys that have a schema, because an order from below metadata level 12 compares raw bytes"
            return [
                ErasureGap(.notLookedAt, "decoding", problem, remedy: "If the keys have one, place a new order.")
            ]
        }
        return order.scopes.compactMap { scope in
            guard case let count = progress.unreadCount(in: scope.name), count > 0 else { return nil }
            guard !order.subjectFields(of: scope).isEmpty else {
                return ErasureGap(
                    .notLookedAt, "subject:\(scope.name)",
                    "the records of \(scope.name), which an application has derived and which may name people anywhere",
                    remedy: "Set myelin.erasure.subject on the derived topic, and run: myelin erase repeat \(order.id)")
            }
            let origin = scope.lettersOf.isEmpty ? "" : ", or do not say which topic they come from"
            let (later, laterRemedy) =
                scope.needsTimestamps
                ? (
                    ", or are the subjects' and stay because their timestamps are later than the order",
                    "To erase the later ones too, run: myelin erase repeat \(order.id) --to-end. For the others: "
                ) : ("", "")
            return ErasureGap(
                .notLookedAt, "undecoded:\(scope.name)",
                "the records of \(scope.name) that could not be decoded, or have a subject in other letter case"
                    + "\(origin)\(later): \(count), counting each replica",
                remedy: laterRemedy
                    + "Order each spelling of a person. "
                    + "Register their schemas and repeat the order, or trim the topic. For a key with several fields "
                    + "or a nested field, give its whole path in myelin.erasure.subject=field:PATH. If a schema rule "
                    + "encrypts the field, name people by a clear pseudonym in the key or a header, and trim the "
                    + "earlier records.")
        }
    }

    /// What is particular to this order, and no place that it should have reached.
    package func remarks(in image: MetadataImage) -> [String] {
        let names = Set(order.scopes.map(\.name))
        let origins = Set(CopyGraph(of: image).edges(into: order.topic).map { CopyOrigin.name(behind: $0.origin) })
            .subtracting(names).sorted()
        return origins.isEmpty ? [] : ["The topics from which \(order.topic) has its records: \(origins.count)."]
    }
}

extension ErasureProgress {
    /// The records of a topic that could not be decoded. Every replica counts its own copy.
    package func unreadCount(in topic: String, of cluster: String = "") -> Int64 {
        places.filter { $0.topic == topic && $0.cluster == cluster }.reduce(0) { $0.clampedPlus($1.unreadCount ?? 0) }
    }
}

extension ErasureGap {
    /// The problem with a capital letter.
    package var headline: String { problem.prefix(1).uppercased() + problem.dropFirst() }

    package var sentence: String { headline + "." + (remedy.isEmpty ? "" : " \(remedy)") }
}
