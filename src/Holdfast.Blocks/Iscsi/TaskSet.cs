using Holdfast.Blocks.Iscsi.Login;
using Holdfast.Blocks.Iscsi.Pdus;
using Holdfast.Blocks.Scsi;

namespace Holdfast.Blocks.Iscsi;

/// <summary>The SCSI commands of one session, from arrival to response. They start in the order of arrival.</summary>
internal sealed class TaskSet(
    ScsiTarget target,
    Nexus nexus,
    SessionParameters parameters,
    CommandWindow window,
    PduWriter writer,
    CompletionQueue completions
)
{
    private const int MaxBufferedBytes = 2 * BlockRange.MaxTransferBytes;

    // Immediate commands bypass the window, and an aborted command leaves it while it may still be running.
    private const int MaxTasks = 2 * CommandWindow.Size;

    private readonly TaskResponder _responder = new(writer, parameters);
    private readonly Dictionary<uint, IscsiTask> _tasks = [];
    private readonly List<IscsiTask> _queued = [];
    private int _startedCount;
    private int _bufferedBytes;
    private bool _isOrderedStarted;

    public void Add(Pdu pdu)
    {
        var task = new IscsiTask(pdu, new(nexus, target.Find(pdu.Lun), pdu.Header[32..].ToArray()));
        if (pdu.Data.Length > (task.IsWrite ? Math.Min(task.BufferBytes, parameters.FirstBurstBytes) : 0))
            throw new IscsiProtocolException("a command has too much immediate data");
        if (_queued.Count + _startedCount >= MaxTasks)
            throw new IscsiProtocolException("it has too many unfinished commands");
        if (task.Tag == Pdu.NoTag || !_tasks.TryAdd(task.Tag, task))
            throw new IscsiProtocolException("a task tag is reserved or already in use");

        if (_queued.Count == 0 && CanStart(task))
        {
            Start(task, pdu.Data);
            return;
        }

        task.Buffer = pdu.Data.ToArray();
        _queued.Add(task);
    }

    public void ReceiveData(Pdu pdu)
    {
        // Data for an aborted task may still be in transit.
        if (!_tasks.TryGetValue(pdu.TaskTag, out var task))
            return;
        task.Receive(pdu);
        if (task.ReceivedBytes < task.BurstEnd)
            return;
        if (task.HasSequenceError)
            Finish(task, Sense.ProtocolServiceCrcError);
        else
            Continue(task);
    }

    public void StartQueued()
    {
        while (_queued is [var task, ..] && CanStart(task))
        {
            _queued.RemoveAt(0);
            Start(task, task.Buffer);
        }
    }

    /// <summary>Drops tasks without a response, and returns how many. A running one keeps its buffer.</summary>
    public int Abort(Func<IscsiTask, bool> filter)
    {
        var aborted = _tasks.Values.Where(filter).ToList();
        foreach (var task in aborted)
        {
            task.Request.IsAborted = true;
            Remove(task);
            if (task.Stage == TaskStage.Queued)
                _queued.Remove(task);
            else if (task.Stage == TaskStage.ReceivingData)
                Release(task);
        }

        return aborted.Count;
    }

    private bool CanStart(IscsiTask task) =>
        _startedCount == 0
        || (!task.IsOrdered && !_isOrderedStarted && _bufferedBytes + task.BufferBytes <= MaxBufferedBytes);

    private void Start(IscsiTask task, ReadOnlySpan<byte> immediateData)
    {
        _startedCount++;
        _bufferedBytes += task.BufferBytes;
        _isOrderedStarted = task.IsOrdered;
        task.RentBuffer(immediateData);
        Continue(task);
    }

    private void Continue(IscsiTask task)
    {
        if (task.IsWrite && task.ReceivedBytes < task.BufferBytes)
        {
            _responder.RequestData(task);
            return;
        }

        task.Stage = TaskStage.Running;
        var execution = target.ExecuteAsync(task.Request);
        if (execution.IsCompletedSuccessfully)
            Finish(task, execution.Result);
        else
            FinishLater(task, execution.AsTask());
    }

    private void FinishLater(IscsiTask task, Task<ScsiResult> execution) =>
        completions.After(execution, () => Finish(task, execution.GetAwaiter().GetResult()));

    private void Finish(IscsiTask task, ScsiResult result)
    {
        if (!task.Request.IsAborted)
        {
            Remove(task);
            _responder.Respond(task, result);
        }

        Release(task);
    }

    private void Remove(IscsiTask task)
    {
        _tasks.Remove(task.Tag);
        if (!task.IsImmediate)
            window.Release();
    }

    private void Release(IscsiTask task)
    {
        _startedCount--;
        _bufferedBytes -= task.BufferBytes;
        _isOrderedStarted = false;
        task.ReturnBuffer();
    }
}
