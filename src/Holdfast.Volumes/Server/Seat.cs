using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Server;

/// <summary>The stored part of a session: its identity, and one record for each slot.</summary>
internal sealed class Seat : IDisposable
{
    private const string HolderName = "s";

    private readonly Lock _lock = new();
    private readonly StateFile _file;
    private readonly ChangeRecord[] _records = new ChangeRecord[Request.Slots];
    private readonly bool[] _isUnsaved = new bool[Request.Slots];
    private Holder _holder;

    public Seat(ushort number, StateFile file, bool isNew)
    {
        (Number, _file) = (number, file);
        if (isNew)
        {
            Clear(default);
            return;
        }

        _holder = file.Read<Holder>(HolderName) ?? throw new InvalidDataException();
        for (var slot = 0; slot < Request.Slots && !IsFree; slot++)
            _records[slot] = file.Read<ChangeRecord>($"{slot}") ?? throw new InvalidDataException();
    }

    public ushort Number { get; }

    public Guid Session => _holder.Session;

    public bool IsFree => Session == Guid.Empty;

    public ChangeRecord this[int slot]
    {
        get
        {
            lock (_lock)
                return _records[slot];
        }
    }

    public bool IsHeldBy(VolumeMember member) => _holder.Member == DigestOf(member);

    public void Assign(Guid session, VolumeMember member)
    {
        Clear(new(session, DigestOf(member), Number));
        Commit();
    }

    public void Free()
    {
        _file.Write(HolderName, _holder = new(Guid.Empty, Guid.Empty, Number));
        Commit();
    }

    /// <summary>Sets a record in memory. The next checkpoint saves it.</summary>
    public void Remember(int slot, ChangeRecord record)
    {
        lock (_lock)
            (_records[slot], _isUnsaved[slot]) = (record with { Seat = Number }, true);
    }

    /// <summary>Sets a record and puts it into the journal.</summary>
    public void Save(int slot, ChangeRecord record)
    {
        lock (_lock)
        {
            (_records[slot], _isUnsaved[slot]) = (record with { Seat = Number }, false);
            _file.Write($"{slot}", _records[slot]);
        }
    }

    public void SaveRemembered()
    {
        lock (_lock)
        {
            for (var slot = 0; slot < Request.Slots; slot++)
            {
                if (_isUnsaved[slot])
                    Save(slot, _records[slot]);
            }
        }
    }

    /// <summary>Makes retries repeat the data changes after a checkpoint, because they may be lost.</summary>
    public void ForgetAfter(long checkpoint)
    {
        for (var slot = 0; slot < Request.Slots; slot++)
        {
            if (this[slot] is { State: ChangeState.Done } record && record.Sequence > checkpoint)
                Remember(slot, record with { State = record.IsAppend ? ChangeState.Appending : ChangeState.None });
        }
    }

    public void Commit() => _file.Commit();

    public void Dispose() => _file.Dispose();

    private static Guid DigestOf(VolumeMember member) =>
        new(SHA256.HashData(Encoding.UTF8.GetBytes($"{member.Node}\0{member.Incarnation}")).AsSpan(0, 16));

    private void Clear(Holder holder)
    {
        for (var slot = 0; slot < Request.Slots; slot++)
            Save(slot, default);
        _file.Write(HolderName, _holder = holder with { Seat = Number });
    }

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Holder(Guid Session, Guid Member, int Seat);
}
