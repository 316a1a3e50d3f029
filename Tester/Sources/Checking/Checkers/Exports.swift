// One import for all checkers. The large ones are modules of their own, which compile side by side.
@_exported public import EddyApplicationCheckers
@_exported public import EddyLinearizability
@_exported public import EddyTransactions
@_exported public import EddyVerdicts
