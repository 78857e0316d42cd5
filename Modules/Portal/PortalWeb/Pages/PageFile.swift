// SPDX-License-Identifier: Apache-2.0

internal import HTTPTypes
internal import Hummingbird
internal import NIOCore
internal import Text

/// Style, script, icon and font.
struct PageFile: Sendable {
    let path: String
    let type: String
    let bytes: [UInt8]

    static func all(of subjects: [Subject]) -> [PageFile] {
        let shared = [
            PackageResources.tokens_css, PackageResources.portal_css, PackageResources.forms_css,
            PackageResources.parts_css, PackageResources.shell_css,
            PackageResources.chart_css,
        ]
        let styles = (shared + subjects.flatMap(\.styles)).reduce(into: [], +=)
        let scripts = subjects.flatMap(\.scripts).reduce(into: PackageResources.portal_js + PackageResources.refresh_js)
        {
            $0 += Array("{\n".utf8) + $1 + Array("}\n".utf8)
        }
        return [
            PageFile(path: "portal.css", type: "text/css; charset=utf-8", bytes: styles),
            PageFile(path: "portal.js", type: "text/javascript; charset=utf-8", bytes: scripts),
            PageFile(path: "icon.svg", type: "image/svg+xml", bytes: PackageResources.icon_svg),
            // Browsers keep it for a year, so another font needs another name.
            PageFile(path: "inter-3.woff2", type: "font/woff2", bytes: Base64.decode(interFont) ?? []),
        ]
    }

    var response: Response {
        Response(
            status: .ok, headers: [.contentType: type, .cacheControl: "public, max-age=31536000"],
            body: ResponseBody(byteBuffer: ByteBuffer(bytes: bytes)))
    }
}
