// Puts a roll's personal codes into its students' entries, where lists and term files have them.
// people/codes.py says why the server stores them apart.

/** Returns a roll with each code that works in its student's entry, and none elsewhere. */
export function joinCodes(stored: Names): Names {
  const { _codes, _void_codes = {}, codes: _, code_status: __, ...roll } = stored;
  if (!_codes || !roll._students) return roll;
  const students = { ...roll._students };
  for (const [id, code] of Object.entries(_codes))
    if (students[id] && !_void_codes[id]) students[id] = { ...students[id], code };
  return { ...roll, _students: students };
}
