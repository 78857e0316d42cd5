// SPDX-License-Identifier: Apache-2.0

internal import PostgresProtocol
internal import Primitives

/// The messages of one connection. What the server sends waits until `flush`, or until there is enough of it.
struct MessageStream {
    private static let pendingByteCountMax = 32 << 10

    let socket: ClientSocket
    private let stallTime: Duration
    private var pending = ByteWriter()

    init(_ socket: ClientSocket, stallTime: Duration) { (self.socket, self.stallTime) = (socket, stallTime) }

    mutating func send(_ message: ServerMessage) { message.write(to: &pending) }

    mutating func send(_ rows: DataRows) async throws {
        guard rows.bytes.count > Self.pendingByteCountMax else {
            pending.writeBytes(rows.bytes)
            return try await flushIfFull()
        }
        try await flush()
        try await socket.write(rows.bytes, patience: stallTime)
    }

    mutating func flush() async throws {
        try await socket.write(exchange(&pending, with: ByteWriter()).shared, patience: stallTime)
    }

    mutating func flushIfFull() async throws { if pending.count > Self.pendingByteCountMax { try await flush() } }
}
