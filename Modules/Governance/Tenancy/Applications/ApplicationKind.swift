// SPDX-License-Identifier: Apache-2.0

/// What an application is, as its row stores it: a program's word, or a sender's object.
enum ApplicationKind: Hashable, Sendable, Codable {
    case program(Program)
    case sender(Sender)
    case derived

    private static let derivedWord = "derived-topic"

    init(from decoder: any Decoder) throws {
        let value = try decoder.singleValueContainer()
        if let program = try? value.decode(Program.self) {
            self = .program(program)
        } else if (try? value.decode(String.self)) == Self.derivedWord {
            self = .derived
        } else {
            self = .sender(try value.decode(Sender.self))
        }
    }

    func encode(to encoder: any Encoder) throws {
        switch self {
        case .program(let program): try program.encode(to: encoder)
        case .sender(let sender): try sender.encode(to: encoder)
        case .derived: try Self.derivedWord.encode(to: encoder)
        }
    }
}
