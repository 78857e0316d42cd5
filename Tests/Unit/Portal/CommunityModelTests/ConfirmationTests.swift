// SPDX-License-Identifier: Apache-2.0

import CommunityModel
import Foundation
import Tenancy
import Testing

struct ConfirmationTests {
    private var retailer: Retailer
    private var value: Int64? { get throws { try retailer.report()[.value].value } }

    init() throws { retailer = try Retailer() }

    private mutating func update(_ edit: UseCaseEdit) throws {
        try retailer.decide { try $0.useCases.update("fraud.cards", edit, environments: [], by: $1) }
    }

    @Test("a value is in the sum from its confirmation until that is withdrawn")
    mutating func sum() throws {
        try retailer.declare("legal.dream", .pilot, hope: 99_900_000_000, isConfirmed: false)
        #expect(try value == 1_550 && retailer.report().portfolio.running.unconfirmedCount == 1)
        try retailer.confirm(99_900_000_000, of: "legal.dream", by: retailer.finance)
        #expect(try value == 99_900_001_550)
        try retailer.decide { try $0.useCases.withdrawConfirmation(of: "legal.dream", by: $1) }
        #expect(try value == 1_550)
    }

    @Test("neither its author nor a colleague confirms a value, and nobody one that they have not seen")
    mutating func refusals() throws {
        try retailer.declare("legal.dream", .pilot, hope: 7, isConfirmed: false)
        let colleague = try retailer.member(of: "legal", as: .admin)
        for (hope, account) in [(Int64(7), retailer.root), (7, colleague), (6, retailer.finance)] {
            #expect(throws: TenancyRefusal.self) { try retailer.confirm(hope, of: "legal.dream", by: account) }
        }
        #expect(try value == 1_550)
    }

    @Test("another amount or kind needs a new confirmation, even after it is changed back; other changes need none")
    mutating func change() throws {
        let stated = UseCase.Value(.save, amountPerYear: 400)
        try update(.init(description: "Cards", stage: .critical, value: stated))
        #expect(try value == 1_550)
        for other in [UseCase.Value(.save, amountPerYear: 401), .init(.make, amountPerYear: 400)] {
            try update(.init(value: other))
            #expect(try value == 1_150)
            try update(.init(value: stated))
            #expect(try value == 1_150)
            try retailer.confirm(400, of: "fraud.cards", by: retailer.finance)
        }
    }

    @Test("the person who changed a value last is its author")
    mutating func author() throws {
        var other = retailer.root
        other.email = "bob@example.com"
        let edit = UseCaseEdit(value: .init(.save, amountPerYear: 1))
        try retailer.decide { draft, _ in try draft.useCases.update("fraud.cards", edit, environments: [], by: other) }
        #expect(throws: TenancyRefusal.self) { try retailer.confirm(1, of: "fraud.cards", by: other) }
        try retailer.confirm(1, of: "fraud.cards", by: retailer.root)
        #expect(try value == 1_151)
    }

    @Test("the values that an earlier release has stored are unconfirmed, also in its months")
    func earlierRelease() throws {
        func stored<R: Row>(_ row: R, without members: [String]) throws -> R {
            var object = try #require(JSONSerialization.jsonObject(with: JSONEncoder().encode(row)) as? [String: Any])
            for member in members { #expect(object.removeValue(forKey: member) != nil) }
            return try JSONDecoder().decode(R.self, from: JSONSerialization.data(withJSONObject: object))
        }
        let row = try retailer.rows.useCases.useCase("fraud.cards")
        #expect(try stored(row, without: []) == row)
        let old = try stored(row, without: ["confirmation", "valueStatedBy"])
        #expect(old.isUnconfirmed && !old.isConfirmable(by: retailer.root) && old.isConfirmable(by: retailer.finance))
        let month = try stored(try retailer.report().runningMonth, without: ["wasTooEarly"])
        #expect(month[.value] == nil && month.unconfirmedValue == 1_550 && month[.links] == 3)
    }
}
