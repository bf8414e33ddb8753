const separator = ' · '

/** An alarm key on 1 line. Line feeds separate its parts, such as the device, the topic and the fault. */
export const keyText = (key: string): string => key.replaceAll('\n', separator)

export const parseKeyText = (text: string): string => text.replaceAll(separator, '\n')
