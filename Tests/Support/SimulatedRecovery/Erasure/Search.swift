// SPDX-License-Identifier: Apache-2.0

import Foundation
import KafkaProtocol
import Metadata
import Primitives
import RecordBatch
import SimulatedCluster
import Simulation
import StorageEngine

/// A file, an object or an answer, with the numbers of the records in it.
struct Holder {
    enum Kind: String {
        case file, object, answer
        case version = "old version"
    }

    let kind: Kind
    let name: String
    let numbers: Set<Int>
}

/// Finds records by their bytes. It knows nothing of logs, pieces or what the cluster believes to have.
final class Search {
    private let decompressor = Decompressor()

    private func holder(_ kind: Holder.Kind, _ name: String, _ bytes: SharedBytes) -> Holder {
        Holder(kind: kind, name: name, numbers: MarkedValue.numbers(in: bytes, using: decompressor))
    }

    func files(of site: Site) -> [Holder] {
        site.brokerMachines.flatMap { machine in files(below: "", on: machine.disk, of: "\(machine.address)") }
    }

    private func files(below path: String, on disk: SimulatedDisk, of machine: String) -> [Holder] {
        if let names = try? disk.list(path) {
            // The reserve is megabytes of zeros.
            return names.sorted().filter { $0 != "space.reserve" }.flatMap {
                files(below: path.isEmpty ? $0 : "\(path)/\($0)", on: disk, of: machine)
            }
        }
        do throws(DiskFault) {
            let file = try disk.open(path, .read)
            defer { disk.close(file) }
            return [
                holder(.file, "\(path) of \(machine)", try disk.read(file, at: 0, count: Int(try disk.size(of: file))))
            ]
        } catch { preconditionFailure("\(path) of \(machine) cannot be searched: \(error)") }
    }

    func objects(of site: Site) -> [Holder] {
        let store = site.identity.store
        return store.objects.sorted { $0.key < $1.key }.map { holder(.object, $0.key, $0.value) }
            + store.oldVersions.sorted { $0.key < $1.key }.flatMap { name, versions in
                versions.compactMap(\.bytes).map { holder(.version, name, $0) }
            }
    }

    /// What a `read_uncommitted` consumer gets now from every topic. It gives up on a partition that refuses it.
    func answers(by client: SiteClient) async -> [Holder] {
        var found: [Holder] = []
        for topic in client.site.image.topicsByName() where !InternalTopic.isInternal(topic.name) {
            for id in topic.partitionIDs {
                found += await answers(of: TopicPartition(topic: topic.name, partition: id.index), by: client)
            }
        }
        return found
    }

    private func answers(of partition: TopicPartition, by client: SiteClient) async -> [Holder] {
        var (found, next, missCount) = ([Holder](), Offset.zero, 0)
        while missCount < 3 {
            var request = FetchRequest(partition, from: next, byteCountMax: 1 << 20)
            (request.isolationLevel, request.minBytes, request.maxWaitMs) = (0, 1, 50)
            let part = await client.send(request, version: 12, to: .leader(partition))?.responses.first?.partitions
                .first
            let before = next
            if part?.errorCode == ErrorCode.offsetOutOfRange.rawValue {
                next = max(next, (try? await client.start(of: partition)) ?? .zero)
            } else if let part, part.errorCode == 0, case .inline(let bytes) = part.records {
                found.append(holder(.answer, "\(partition)", bytes))
                var batches = Batches(bytes)
                while let batch = try? batches.next() { next = max(next, batch.header.nextOffset) }
            } else {
                client.hangUp()
            }
            if let part, part.errorCode == 0, next.rawValue >= part.highWatermark { break }
            if next == before { missCount += 1 }
        }
        return found
    }
}

extension SharedBytes {
    /// Where `pattern` begins. This module is not optimized, and the search of the C library is.
    func positions(of pattern: [UInt8]) -> [Int] {
        withUnsafeBytes { bytes in
            guard let base = bytes.baseAddress else { return [] }
            var (found, next) = ([Int](), 0)
            while next + pattern.count <= bytes.count,
                let hit = memchr(base + next, Int32(pattern[pattern.count / 2]), bytes.count - next)
            {
                let start = UnsafeRawPointer(hit) - base - pattern.count / 2
                if start >= 0, start + pattern.count <= bytes.count, memcmp(base + start, pattern, pattern.count) == 0 {
                    found.append(start)
                }
                next = start + pattern.count / 2 + 1
            }
            return found
        }
    }
}

extension Site.Identity {
    /// What the heir of a site keeps, because it stands in the same place.
    static let placeFlags = ["myelin.region", "myelin.store.region.name", "myelin.snapshot.key.file"]

    /// Brokers read the key of their snapshots from a real file. Every run writes the same one.
    private static let keyFile: String = {
        let path = FileManager.default.temporaryDirectory.path + "/myelin-simulator-\(getuid()).key"
        do { try String(repeating: "simulated", count: 8).write(toFile: path, atomically: true, encoding: .utf8) } catch
        {
            preconditionFailure("\(path) cannot be written: \(error)")
        }
        return path
    }()

    var region: String { flags["myelin.region"] ?? "" }
    var storeRegion: String { flags["myelin.store.region.name"] ?? "" }

    /// The site in a region, with a store that may be abroad, keep versions, and lock them.
    func placed(in region: String, _ dice: Dice) -> Site.Identity {
        var placed = self
        let storeRegion = dice.chance(1, in: firstID == 1 ? 6 : 2) ? "us-east" : region
        placed.flags.merge(zip(Self.placeFlags, [region, storeRegion, Self.keyFile])) { $1 }
        store.keepsVersions = dice.chance(1, in: 2)
        store.locksVersions = store.keepsVersions && dice.chance(1, in: 5)
        return placed
    }
}
