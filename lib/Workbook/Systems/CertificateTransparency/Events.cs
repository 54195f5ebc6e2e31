using Workbook.Sim;

namespace Workbook.CertificateTransparency;

/// <summary>A watcher reports the first problem that it has found.</summary>
/// <param name="Complaint">The problem, as the watcher keeps it on its disk.</param>
internal abstract record AlarmRaised(Complaint Complaint) : TraceEvent
{
    public sealed override string Text => Complaint.What;
}

/// <summary>The log has signed a tree that contradicts another, its date or its entries.</summary>
internal sealed record TreeRefuted(string How) : AlarmRaised(new Complaint(How, IsLie: true));

/// <summary>A certificate is still missing from the log when its promise is due.</summary>
internal sealed record PromiseBroken()
    : AlarmRaised(new Complaint("The log promised to add a certificate within a day, but did not.", IsLie: true));

/// <summary>The owner of a name finds a forged certificate, which the log shows openly.</summary>
internal sealed record ForgeryFound(string Name)
    : AlarmRaised(new Complaint($"There is a certificate for {Name} that its owner has not asked for.", IsLie: false));
