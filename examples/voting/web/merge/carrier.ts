// Carries a collection's files and sealed values over to this laptop. Each is carried once.

import { share } from "/ftweb/files.js";
import type { Manifest } from "/ftweb/files.js";
import { explain } from "/lib/words.js";
import { connection } from "../model/server";
import type { Collection, LessonEdit } from "../formats/collection";

interface SharedFile {
  id: string;
  manifest: Manifest;
}

const SEALED_MEMBERS = ["_sealed", "_explanation", "_flag"] as const;

const getFileKey = ({ sha256, name, media_type }: Manifest): string =>
  [sha256, name, media_type].join("/");

export async function uploadFile(
  content: BlobPart,
  name: string,
  type: string,
): Promise<SharedFile> {
  const sharing = share(new File([content], name, { type }));
  await sharing.done;
  return sharing.described;
}

export class Carrier {
  /** The files that the collection names but lacks, in words. */
  readonly problems: string[] = [];
  private readonly collection: Collection;
  private readonly files = new Map<string, Promise<SharedFile>>();
  private readonly seals = new Map<string, Promise<string>>();

  constructor(collection: Collection, { _questions }: VotingState) {
    this.collection = collection;
    for (const { picture } of Object.values(_questions)) {
      if (!picture) continue;
      const { id, _manifest: manifest } = picture;
      this.files.set(getFileKey(manifest), Promise.resolve({ id, manifest }));
    }
  }

  /** Uploads a file. One that is missing keeps its manifest, so that it can come later. */
  carryFile(manifest: Manifest, id = ""): Promise<SharedFile> {
    const key = getFileKey(manifest);
    const carried =
      this.files.get(key) ??
      this.collection.read(manifest).then(
        (content) => uploadFile(content, manifest.name, manifest.media_type),
        (error: unknown) => {
          if (this.collection.isDeliberate) throw error;
          this.problems.push(`\u2068${manifest.name}\u2069: ${explain(error)}`);
          return { id, manifest };
        },
      );
    this.files.set(key, carried);
    return carried;
  }

  /** Seals a value of the collection for this laptop's presenter. */
  reseal(sealed: string): Promise<string> {
    const own =
      this.seals.get(sealed) ??
      this.collection.open(sealed).then((value) => connection.seal(value));
    this.seals.set(sealed, own);
    return own;
  }

  /** Says that these values are sealed for this laptop already. */
  skipSeals(values: Iterable<string>): void {
    for (const sealed of values) this.seals.set(sealed, Promise.resolve(sealed));
  }

  /** Returns a question, a poll or a correction with its sealed values and its picture carried. */
  async carryQuestion<Asked extends Partial<Question>>(given: Asked): Promise<Asked> {
    const question = { ...given };
    const seals = SEALED_MEMBERS.map(async (member) => {
      const sealed = given[member];
      if (sealed) Object.assign(question, { [member]: await this.reseal(sealed) });
    });
    await Promise.all(seals);
    if (!given.picture) return question;
    const { id, manifest } = await this.carryFile(given.picture._manifest, given.picture.id);
    return { ...question, picture: { alt: given.picture.alt, id, _manifest: manifest } };
  }

  /** Carries what an edit of a lesson has changed. */
  async carryEdit(edit: LessonEdit): Promise<LessonEdit> {
    if (!edit.correction) return edit;
    const before = await this.carryQuestion(edit.correction.before);
    const after = await this.carryQuestion(edit.correction.after);
    return { ...edit, correction: { ...edit.correction, before, after } };
  }

  /** Carries a corrected key, which has a further sealed value inside. */
  async carryCorrection(sealed: string): Promise<string> {
    const correction = (await this.collection.open(sealed)) as Partial<Question> | null;
    return connection.seal(correction && (await this.carryQuestion(correction)));
  }
}
