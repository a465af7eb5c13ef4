using Holdfast.Leash.Native;

namespace Holdfast.Leash.Serving;

/// <summary>Short lines on standard error, each with a stable event name first; the journal adds time and host.</summary>
/// <remarks>
/// They are written by a thread of their own: who reads them may stand still, as a journal does whose disk hangs, and nothing here may wait for that.
/// </remarks>
internal static class Log
{
    /// <summary>The most lines that wait to be read; what comes beyond is counted instead.</summary>
    private const int MostWaiting = 1000;

    private static readonly Lock Gate = new();
    private static readonly Lock Writing = new();
    private static readonly Queue<string> Waiting = new();
    private static readonly SemaphoreSlim Ready = new(0);
    private static int _lost;
    private static bool _isStarted;

    public static void Write(string eventName, string message)
    {
        lock (Gate)
        {
            if (Waiting.Count >= MostWaiting)
            {
                _lost++;
                return;
            }

            if (_lost > 0) Waiting.Enqueue($"log-lost: {_lost} lines were dropped because the log reader was too slow");
            _lost = 0;
            Waiting.Enqueue($"{eventName}: {message}");
            _isStarted = _isStarted || Threads.TryStart("log", WriteAll);
        }

        Ready.Release();
    }

    /// <summary>Writes what still waits, before the process ends. Gives up when nobody reads it.</summary>
    public static void Flush(TimeSpan limit)
    {
        if (!_isStarted) return;
        if (Threads.TryStart("last log", WriteWaiting, out var last)) last.Join(limit);
    }

    private static void WriteAll()
    {
        while (true)
        {
            Ready.Wait();
            WriteWaiting();
        }
    }

    private static void WriteWaiting()
    {
        lock (Writing)
        {
            while (Next() is { } line)
            {
                try
                {
                    Console.Error.WriteLine(line);
                }
                catch (IOException)
                {
                    // Where standard error is a file on a full disk: what cannot be said must not end the roles.
                }
            }
        }
    }

    private static string? Next()
    {
        lock (Gate) return Waiting.TryDequeue(out var line) ? line : null;
    }
}
