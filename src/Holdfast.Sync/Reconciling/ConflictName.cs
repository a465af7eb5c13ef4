using System.Text;
using Holdfast.Sync.Model;
using Holdfast.Vault.Blobs;

namespace Holdfast.Sync.Reconciling;

/// <summary>
/// Names conflict copies: <c>report.conflict-1a2b3c4d.docx</c>. The digits come from the copy's content, so endpoints
/// that resolve one conflict independently make the same copy.
/// </summary>
internal static class ConflictName
{
    private const int MaxExtensionLength = 16;

    /// <param name="loser">A symlink, or a file with a hash.</param>
    /// <param name="attempt">1, or a higher number if other content has taken the name.</param>
    /// <returns>Null if the path leaves no room.</returns>
    public static SyncPath? For(SyncEntry loser, int attempt = 1)
    {
        var digest = (loser.Hash ?? BlobId.Of(loser.LinkTarget.Span)).ToShortString();
        return Mark(loser.Path, attempt == 1 ? $".conflict-{digest}" : $".conflict-{digest}-{attempt}");
    }

    /// <summary>Inserts a marker before the extension, and shortens the name if needed.</summary>
    /// <returns>Null if the path leaves no room.</returns>
    public static SyncPath? Mark(SyncPath original, string text)
    {
        var marker = Encoding.ASCII.GetBytes(text);
        var name = original.Name;
        var dot = name.LastIndexOf((byte)'.');
        var stem = dot > 0 && name.Length - dot <= MaxExtensionLength ? dot : name.Length;
        var extension = name[stem..];

        var limit = Math.Min(SyncPath.MaxNameLength, SyncPath.MaxLength - (original.Bytes.Length - name.Length));
        var room = limit - marker.Length - extension.Length;
        if (room < 0)
            return null;
        if (stem > room)
        {
            // Do not cut through a UTF-8 sequence.
            stem = room;
            while (stem > 0 && stem > room - 3 && (name[stem] & 0xC0) == 0x80)
                stem--;
        }

        return original.Parent.TryAppend([.. name[..stem], .. marker, .. extension], out var path) ? path : null;
    }
}
