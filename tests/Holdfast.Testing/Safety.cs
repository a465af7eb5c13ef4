namespace Holdfast.Testing;

/// <summary>
/// Marks a check for two owners, a lost write or different data. Any failure inside it, including a timeout, becomes
/// a <see cref="SafetyViolationException"/>.
/// </summary>
public static class Safety
{
    public static void Check(Action check)
    {
        try
        {
            check();
        }
        catch (Exception failure) when (failure is not SafetyViolationException)
        {
            throw new SafetyViolationException(failure.Message, failure);
        }
    }

    public static async Task CheckAsync(Func<Task> check)
    {
        try
        {
            await check();
        }
        catch (Exception failure) when (failure is not SafetyViolationException)
        {
            throw new SafetyViolationException(failure.Message, failure);
        }
    }

    public static async Task<T> CheckAsync<T>(Func<Task<T>> check)
    {
        T result = default!;
        await CheckAsync(async () =>
        {
            result = await check();
        });
        return result;
    }
}
