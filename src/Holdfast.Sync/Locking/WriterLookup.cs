using System.Collections.Concurrent;
using System.Globalization;
using System.Threading.Channels;
using Holdfast.Linux.Notify;

namespace Holdfast.Sync.Locking;

/// <summary>Finds the process that writes to a file, given its device and inode numbers.</summary>
public delegate Task<FileWriter?> FindWriter(ulong device, ulong inode, CancellationToken cancellationToken);

/// <summary>Names the user and process of locks that stay open. That can be slow, so no open waits for it.</summary>
internal sealed class WriterLookup(FindWriter find, Action<LockMessage> send)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly ConcurrentDictionary<long, LockMessage> _unnamed = new();
    private readonly Channel<bool> _added = Channel.CreateBounded<bool>(1);

    /// <summary>Looks at a message from the guard, after it was passed on.</summary>
    public void Observe(LockMessage message)
    {
        if (message.Kind is not (MessageKind.Acquire or MessageKind.Claim))
            return;
        if (message.IsClosed)
            _unnamed.TryRemove(message.Id, out _);
        else if (_unnamed.Count < LockSet.Capacity && _unnamed.TryAdd(message.Id, message))
            _added.Writer.TryWrite(true);
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (await _added.Reader.ReadAsync(cancellationToken))
        {
            foreach (var id in _unnamed.Keys)
            {
                if (!_unnamed.TryRemove(id, out var held))
                    continue;
                if (await NameAsync(held, cancellationToken) is { } writer)
                    send(new(MessageKind.Writer, id) { User = writer.User, ProcessId = writer.ProcessId });
            }

            await Task.Delay(Pause, TimeProvider.System, cancellationToken);
        }
    }

    private async Task<FileWriter?> NameAsync(LockMessage held, CancellationToken cancellationToken)
    {
        if (held.ProcessId is { } process && uint.TryParse(held.User, CultureInfo.InvariantCulture, out var user))
            return FileWriter.Of(process, user);

        // A search reads all of /proc, so searches are spaced out.
        await Task.Delay(Pause, TimeProvider.System, cancellationToken);
        try
        {
            return await find(held.Device, held.Inode, cancellationToken);
        }
        catch (Exception) when (!cancellationToken.IsCancellationRequested)
        {
            return null; // The lock is listed without its writer.
        }
    }
}
