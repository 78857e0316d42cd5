// SPDX-License-Identifier: Apache-2.0
#ifndef MYELIN_EXPAT_H
#define MYELIN_EXPAT_H

// The system's Expat, imported only by `ObjectStorage`. It loads no external entity unless it gets a handler for them.
// FoundationXML and libxml2 would bring a second copy of ICU into the image, because Debian links libxml2 with it.
#include <expat.h>
#include <stdbool.h>

/// Reads a whole document, and tells whether it is well-formed. Each handler gets `owner` first.
bool myelin_xml_parse(
    const void *bytes, size_t count, void *owner, XML_StartElementHandler start, XML_CharacterDataHandler text,
    XML_EndElementHandler end);

#endif
