using System.Text;
using Holdfast.Linux.Files;
using Holdfast.Store;

namespace Holdfast.Agent.Local;

/// <summary>Keeps a file of this node equal to a record, for readers that must work without the store.</summary>
/// <param name="key">A key that the view tracks in <c>NodeFiles</c>.</param>
/// <param name="read">Reads the file's content from the store; null if there must be no file.</param>
internal sealed class RecordFile(
    LocalNode local,
    string key,
    string path,
    Func<CancellationToken, Task<string?>> read,
    TimeProvider time
) : IDisposable
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    private readonly SemaphoreSlim _updating = new(1, 1);

    /// <summary>Updates the file at the start and after each change of the record, until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        (string Store, long Revision)? done = null;
        while (true)
        {
            var state = local.Feed.Current;
            try
            {
                // An empty store, as of a voter that has lost its copy, does not mean that the record was removed.
                if (state is { View.Settings: not null })
                {
                    var seen = (state.StoreId, Revision: state.View.NodeFiles.GetValueOrDefault(key));
                    if (seen != done && (seen.Revision != 0 || File.Exists(path)))
                        await UpdateAsync(cancellationToken);
                    done = seen;
                }

                await local.Feed.WaitForNewsAsync(state, cancellationToken);
            }
            catch (StoreUnavailableException)
            {
                await Task.Delay(RetryPause, time, cancellationToken);
            }
        }
    }

    /// <exception cref="HoldfastException">Code <c>node.file-unwritable</c>, or what the store says.</exception>
    public async Task UpdateAsync(CancellationToken cancellationToken)
    {
        await _updating.WaitAsync(cancellationToken);
        try
        {
            Write(await read(cancellationToken));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "node.file-unwritable",
                $"The cluster has saved the change, but node {local.Name} cannot update {path}: {error.Message}",
                "Check its disk. The node keeps trying.",
                error
            );
        }
        finally
        {
            _updating.Release();
        }
    }

    public void Dispose() => _updating.Dispose();

    private void Write(string? content)
    {
        if (content == (File.Exists(path) ? File.ReadAllText(path) : null))
            return;
        var directory = Path.GetDirectoryName(path)!;
        if (content is null)
        {
            File.Delete(path);
            DurableFolder.Sync(directory);
            return;
        }

        Directory.CreateDirectory(directory, OwnerOnly | UnixFileMode.UserExecute);
        DurableFile.Write(path, Encoding.UTF8.GetBytes(content), OwnerOnly);
    }
}
