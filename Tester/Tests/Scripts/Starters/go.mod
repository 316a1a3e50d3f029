module solution

go 1.18

require node v0.0.0

replace node => ../../../../Examples/Starters/Go
