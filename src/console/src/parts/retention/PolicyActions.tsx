import { path } from '../../api/client';
import { DialogButton } from '../DialogButton';
import { DeletePolicyDialog } from './DeletePolicyDialog';
import { RenamePolicyDialog } from './RenamePolicyDialog';

interface Props {
  name: string;
  /** The name in the editor, which its YAML tab can change. */
  draftName: string;
  hasDraft: boolean;
  /** Discards the draft, and opens another page. */
  onLeave: (to: string) => void;
}

export function PolicyActions({ name, draftName, hasDraft, onLeave }: Props) {
  return (
    <>
      <DialogButton
        needs="POST /policies/{name}/rename"
        dialog={(onClose) => (
          <RenamePolicyDialog
            suggested={draftName}
            onRenamed={(newName) => onLeave(path`/policies/${newName}`)}
            {...{ name, hasDraft, onClose }}
          />
        )}
      >
        Rename…
      </DialogButton>
      <DialogButton
        needs="DELETE /policies/{name}"
        dialog={(onClose) => <DeletePolicyDialog onDeleted={() => onLeave('/policies')} {...{ name, onClose }} />}
      >
        Delete
      </DialogButton>
    </>
  );
}
