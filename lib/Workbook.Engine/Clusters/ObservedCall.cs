namespace Workbook.Clusters;

/// <summary>
/// A program's call of its client, which observers hear of before the protocol does. Derive a
/// record with the call's arguments, and give it to <see cref="ScriptedProcess{TSelf}.RunObserved"/>.
/// </summary>
public abstract record ObservedCall<TResult>
{
    /// <summary>An observer adds to this to get the result. A client that crashes has none.</summary>
    public Action<TResult>? OnReturn { get; set; }
}
