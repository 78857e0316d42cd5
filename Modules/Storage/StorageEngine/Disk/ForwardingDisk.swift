// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// A disk that changes a few operations of another one, and passes the rest on.
package protocol ForwardingDisk: Disk {
    var disk: any Disk { get }
}

extension ForwardingDisk {
    package func synchronize(_ file: FileID) throws(DiskFault) { try disk.synchronize(file) }
    package func synchronizeDirectory(_ path: String) throws(DiskFault) { try disk.synchronizeDirectory(path) }
    package func createDirectory(_ path: String) throws(DiskFault) { try disk.createDirectory(path) }
    package func list(_ directory: String) throws(DiskFault) -> [String] { try disk.list(directory) }
    package func exists(_ path: String) -> Bool { disk.exists(path) }
    package func rename(_ path: String, to target: String) throws(DiskFault) { try disk.rename(path, to: target) }
    package func remove(_ path: String) throws(DiskFault) { try disk.remove(path) }
    package func removeLarge(_ path: String) throws(DiskFault) { try disk.removeLarge(path) }
    package func freeByteCount() throws(DiskFault) -> Int64 { try disk.freeByteCount() }
    package func open(_ path: String, _ mode: OpenMode) throws(DiskFault) -> FileID { try disk.open(path, mode) }
    package func close(_ file: FileID) { disk.close(file) }
    package func size(of file: FileID) throws(DiskFault) -> Int64 { try disk.size(of: file) }
    package func freeByteCount(beside file: FileID) throws(DiskFault) -> Int64 { try disk.freeByteCount(beside: file) }
    package func identity(of file: FileID) throws(DiskFault) -> UInt64? { try disk.identity(of: file) }
    package func endOfData(in file: FileID, from start: Int64) -> Int64 { disk.endOfData(in: file, from: start) }
    package func allocate(_ file: FileID, size: Int64) throws(DiskFault) { try disk.allocate(file, size: size) }
    package func truncate(_ file: FileID, to size: Int64) throws(DiskFault) { try disk.truncate(file, to: size) }
    package func trim(_ file: FileID, to size: Int64) throws(DiskFault) { try disk.trim(file, to: size) }

    package func write(_ pieces: [SharedBytes], to file: FileID, at position: Int64) throws(DiskFault) {
        try disk.write(pieces, to: file, at: position)
    }

    package func read(_ file: FileID, at position: Int64, count: Int) throws(DiskFault) -> SharedBytes {
        try disk.read(file, at: position, count: count)
    }

    package func readIfCached(_ file: FileID, at position: Int64, count: Int) throws(DiskFault) -> SharedBytes? {
        try disk.readIfCached(file, at: position, count: count)
    }

    package func readJustWritten(_ file: FileID, at position: Int64, count: Int) throws(DiskFault) -> SharedBytes? {
        try disk.readJustWritten(file, at: position, count: count)
    }

    package func submitSynchronize(_ file: FileID, ticket: DiskTicket) { disk.submitSynchronize(file, ticket: ticket) }

    package func submitSynchronize(_ file: FileID, range: Range<Int64>, ticket: DiskTicket) {
        disk.submitSynchronize(file, range: range, ticket: ticket)
    }

    package func submitSynchronize(paths: [String], then file: FileID?, ticket: DiskTicket) {
        disk.submitSynchronize(paths: paths, then: file, ticket: ticket)
    }

    package func submitDurableWrite(
        _ pieces: [SharedBytes], to file: FileID, at position: Int64, ticket: DiskTicket
    ) throws(DiskFault) {
        try disk.submitDurableWrite(pieces, to: file, at: position, ticket: ticket)
    }

    package func submitRead(_ file: FileID, at position: Int64, count: Int, ticket: DiskTicket) {
        disk.submitRead(file, at: position, count: count, ticket: ticket)
    }

    package func submitRemove(_ path: String, ticket: DiskTicket) { disk.submitRemove(path, ticket: ticket) }
    package func flushSubmissions() { disk.flushSubmissions() }
    package func takeCompletions(into completions: inout [DiskCompletion]) { disk.takeCompletions(into: &completions) }
    package var completionDescriptor: Int32? { disk.completionDescriptor }
    package func assumeDirty(_ file: FileID) { disk.assumeDirty(file) }
    package func parkIdleFiles() -> Bool { disk.parkIdleFiles() }
    package var descriptorPressure: DescriptorPressure { disk.descriptorPressure }
    package func descriptor(of file: FileID) -> Int32? { disk.descriptor(of: file) }
    package var folioByteCount: Int64? { disk.folioByteCount }
    package var mechanism: String { disk.mechanism }

    package func allowParking(_ file: FileID, at path: String, as role: SegmentRole) {
        disk.allowParking(file, at: path, as: role)
    }

    package func isCached(_ file: FileID, at position: Int64, count: Int) -> Bool {
        disk.isCached(file, at: position, count: count)
    }
}
