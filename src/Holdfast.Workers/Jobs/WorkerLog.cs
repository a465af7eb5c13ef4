namespace Holdfast.Workers.Jobs;

/// <summary>
/// Decides what is told of a run's log. All of it stays on the node's disk until the run is over, so of a program that prints without end it is what came first, and what came last.
/// </summary>
internal sealed class WorkerLog
{
    /// <summary>How much is told as it comes, in characters.</summary>
    public const int MostAtOnce = 16 << 20;

    /// <summary>How much of what follows is told at the end.</summary>
    public const int MostAtEnd = 64 << 10;

    /// <summary>What a message has beside the line.</summary>
    private const int Overhead = 32;

    private readonly Lock _gate = new();
    private readonly Queue<string> _last = [];
    private long _told;
    private long _lastLength;
    private long _leftOut;

    /// <summary>Takes a line. Returns whether it is to be told now; else it is held back.</summary>
    public bool IsToldNow(string line)
    {
        lock (_gate)
        {
            if (_told < MostAtOnce)
            {
                _told += line.Length + Overhead;
                return true;
            }

            _last.Enqueue(line);
            _lastLength += line.Length + Overhead;
            for (; _lastLength > MostAtEnd && _last.Count > 1; _leftOut++) _lastLength -= _last.Dequeue().Length + Overhead;
            return false;
        }
    }

    /// <summary>Gives the last lines of those that were held back, once.</summary>
    public IReadOnlyList<string> TakeLast()
    {
        lock (_gate)
        {
            string[] last = [.. _leftOut > 0 ? [$"({_leftOut} lines omitted: a run's log keeps its first {MostAtOnce >> 20} MiB and its last lines)"] : Array.Empty<string>(), .. _last];
            _last.Clear();
            (_lastLength, _leftOut) = (0, 0);
            return last;
        }
    }
}
