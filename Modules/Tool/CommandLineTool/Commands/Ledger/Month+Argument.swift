// SPDX-License-Identifier: Apache-2.0

public import ArgumentParser
import Foundation
import PortalAPI
public import Usage

extension Month: ExpressibleByArgument {
    package static let help = "2027-12, 12/2027, this, last or next."

    package static var current: Month { Day(Date.timestamp).month }

    public init?(argument: String) { self.init(typed: argument, at: Date.timestamp) }

    public var defaultValueDescription: String { "this" }
}
